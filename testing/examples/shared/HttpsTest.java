package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static services.Services.eventually;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import services.Services;
import services.Services.Instance;

class HttpsTest {

    private static final String COMMAND = """
            # @block docs/guides/https.md sh `openssl req`
            """;

    @Test
    void callerWithTheBundleFollowsTheMoveToHttps() throws Exception {
        try (Services services = new Services()) {
            run(COMMAND, services.directory());
            Instance plain = services.startStock("stock");
            Instance orders = services.start(OrdersApplication.class, "--spring.profiles.active=trust");
            awaitAnswer(orders);

            Instance secure = startStock(services);
            assertThat(secure.url()).startsWith("https://");
            eventually().until(() -> orders.get("/order").statusCode() == 200 && secure.log().contains("was asked"));
            Services.checkStop(plain, orders, "/order", "42 in stock\n");

            awaitFailure(services.start(OrdersApplication.class), "PKIX path building failed");
        }
    }

    @Test
    void certificateForOtherHostsIsRefused() throws Exception {
        try (Services services = new Services()) {
            run(COMMAND.replace("IP:127.0.0.1", "IP:127.0.0.2"), services.directory());
            startStock(services);
            Instance orders = services.start(OrdersApplication.class, "--spring.profiles.active=trust");
            awaitFailure(orders, "No subject alternative names matching IP address");
        }
    }

    private static Instance startStock(Services services) throws Exception {
        return services.start(
                Services.Stock.class, "--spring.config.name=stock", "--spring.application.name=stock");
    }

    private static void awaitAnswer(Instance orders) {
        eventually().untilAsserted(() -> assertThat(orders.get("/order").body()).isEqualTo("42 in stock\n"));
    }

    private static void awaitFailure(Instance orders, String message) {
        eventually().untilAsserted(() -> {
            assertThat(orders.get("/order").statusCode()).isEqualTo(500);
            assertThat(orders.log()).contains(message);
        });
    }

    private static void run(String command, Path directory) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes());
        assertThat(shell.waitFor()).as(output).isZero();
    }
}
