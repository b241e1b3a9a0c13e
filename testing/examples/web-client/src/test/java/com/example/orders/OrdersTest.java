package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import services.Services;

class OrdersTest {

    @Test
    void callsSurviveAStopAndTimeOut() throws Exception {
        try (Services services = new Services()) {
            services.checkCalls(services.start(OrdersApplication.class), "/order", "No servers available");
        }
    }

    @Test
    void streamFollowsTheInstances() throws Exception {
        try (Services services = new Services()) {
            Services.Instance orders = services.start(OrdersApplication.class);
            try (Stream<String> lines = Services.HTTP
                    .send(orders.request("/instances"), HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                Iterator<String> data = lines.filter(line -> line.startsWith("data:")).iterator();
                assertThat(data.next()).isEqualTo("data:[]");
                Services.Instance stock = services.startStock("stock");
                String url = stock.url();
                assertThat(data.next()).isEqualTo("data:[\"" + url + "\"]");
                stock.process().destroy();
                assertThat(data.next()).isEqualTo("data:[]");
            }
        }
    }
}
