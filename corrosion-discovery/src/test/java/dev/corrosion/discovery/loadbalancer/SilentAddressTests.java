package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.stream.Stream;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.BasicHttpClientConnectionManager;
import org.apache.hc.core5.util.Timeout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** A connection that times out is no refusal, although several clients report it as a {@link ConnectException}. */
class SilentAddressTests {

    private static final Duration TIMEOUT = Duration.ofMillis(100);

    static Stream<ClientHttpRequestFactory> clients() {
        SimpleClientHttpRequestFactory simple = new SimpleClientHttpRequestFactory();
        simple.setConnectTimeout(TIMEOUT);
        ReactorClientHttpRequestFactory netty = new ReactorClientHttpRequestFactory();
        netty.setConnectTimeout(TIMEOUT);
        BasicHttpClientConnectionManager apache = new BasicHttpClientConnectionManager();
        apache.setConnectionConfig(
                ConnectionConfig.custom().setConnectTimeout(Timeout.of(TIMEOUT)).build());
        return Stream.of(
                simple,
                netty,
                new JdkClientHttpRequestFactory(
                        HttpClient.newBuilder().connectTimeout(TIMEOUT).build()),
                new HttpComponentsClientHttpRequestFactory(
                        HttpClients.custom().setConnectionManager(apache).build()));
    }

    @ParameterizedTest
    @MethodSource("clients")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems refuse connections beyond the backlog")
    void timeoutOfAClientIsAFailure(ClientHttpRequestFactory client) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket first = new Socket();
                Socket second = new Socket();
                Socket third = new Socket()) {
            first.connect(silent.getLocalSocketAddress());
            second.connect(silent.getLocalSocketAddress());
            assertThat(catchThrowable(() -> third.connect(silent.getLocalSocketAddress(), 50)))
                    .isInstanceOf(SocketTimeoutException.class);

            Throwable failure = catchThrowable(() -> RestClient.builder()
                    .requestFactory(client)
                    .build()
                    .get()
                    .uri("http://127.0.0.1:" + silent.getLocalPort())
                    .retrieve()
                    .toBodilessEntity());

            assertThat(failure).hasStackTraceContaining("timed out");
            assertThat(new Causes(failure).outcome()).isEqualTo(Chooser.Outcome.FAILURE);
        }
    }

    /** The operating system's own timeout, and a missing route, look like a refusal to any client. Only the check of the port meets silence. */
    @Test
    void instanceWhosePortIsSilentGetsFewCalls() {
        Traffic traffic = new Traffic(1, 3, 1);
        traffic.run(100, 5);
        traffic.servers.get(0).mood = Traffic.Mood.SILENT;
        traffic.run(100, 20);

        assertThat(traffic.run(100, 60))
                .filteredOn(result -> !result.succeeded())
                .hasSizeLessThan(6);

        traffic.servers.get(0).mood = Traffic.Mood.WELL;
        traffic.run(100, 7);
        assertThat(traffic.state(0)).isEqualTo("active");
    }
}
