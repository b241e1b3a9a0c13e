package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RouteTest {

    @Test
    void pausesAfterAFailedAttempt() {
        Route route = new Route(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), 1024);
        route.dialStarted();
        route.dialFailed(0, false);

        assertThat(route.canDial(Duration.ofMillis(249).toNanos())).isFalse();
        assertThat(route.canDial(Duration.ofMillis(250).toNanos())).isTrue();
    }
}
