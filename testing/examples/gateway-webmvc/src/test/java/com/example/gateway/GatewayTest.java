package com.example.gateway;

import org.junit.jupiter.api.Test;
import services.Services;

class GatewayTest {

    @Test
    void callsSurviveAStopAndTimeOut() throws Exception {
        try (Services services = new Services()) {
            services.checkCalls(services.start(GatewayApplication.class), "/stock/level", "No servers available");
        }
    }
}
