package com.example.orders;

import org.junit.jupiter.api.Test;
import services.Services;

class OrdersTest {

    @Test
    void callsSurviveAStopAndTimeOut() throws Exception {
        try (Services services = new Services()) {
            services.checkCalls(services.start(OrdersApplication.class), "/order", "No instances available");
        }
    }
}
