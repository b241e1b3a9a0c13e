package com.example.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import services.Services;

class GatewayTest {

    @Test
    void callsSurviveAStopAndTimeOut() throws Exception {
        try (Services services = new Services()) {
            services.checkCalls(services.start(GatewayApplication.class), "/stock/level", "No servers available");
        }
    }

    @Test
    void locatorRoutesToANewServiceBeforeARouteForAllPaths() throws Exception {
        String route = "--spring.cloud.gateway.server.webflux.routes[0].";
        try (Services services = new Services()) {
            Services.Instance gateway = services.start(
                    GatewayApplication.class,
                    "--spring.profiles.active=locator",
                    route + "id=rest",
                    route + "uri=lb://absent",
                    route + "predicates[0]=Path=/**");
            assertThat(gateway.get("/depot/level").statusCode()).isEqualTo(503);
            services.startStock("depot");
            Services.eventually()
                    .untilAsserted(() -> assertThat(gateway.get("/depot/level").body()).isEqualTo("42 in stock\n"));
        }
    }
}
