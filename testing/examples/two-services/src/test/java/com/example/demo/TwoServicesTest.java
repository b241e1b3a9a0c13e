package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import services.Services;

class TwoServicesTest {

    private static final String ANSWER = "The service stock says: 42 in stock\n";

    @Test
    void ordersCallsStockWhileItsInstanceIsReplaced() throws Exception {
        try (Services services = new Services()) {
            Services.Instance stock = services.start(DemoApplication.class, "--spring.application.name=stock");
            Services.Instance orders = services.start(DemoApplication.class, "--spring.application.name=orders");
            stock.url();
            Services.eventually().untilAsserted(() -> assertThat(orders.get("/order").body()).isEqualTo(ANSWER));

            services.start(DemoApplication.class, "--spring.application.name=stock").url();
            Services.checkStop(stock, orders, "/order", ANSWER);
        }
    }
}
