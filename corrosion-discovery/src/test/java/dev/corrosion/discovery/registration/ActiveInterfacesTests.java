package dev.corrosion.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.corrosion.internal.ActiveInterfaces;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In this module since it has Mockito, without which no {@link NetworkInterface} can be made. */
class ActiveInterfacesTests {

    @Test
    void asksOnlyThoseWithAnAddressWhetherTheyAreUp() throws SocketException {
        NetworkInterface withoutAddress = network(true);
        NetworkInterface down = network(false, InetAddress.getLoopbackAddress());
        NetworkInterface up = network(true, InetAddress.getLoopbackAddress());

        assertThat(ActiveInterfaces.among(Stream.of(withoutAddress, down, up))).containsExactly(up);
        verify(withoutAddress, never()).isUp();
    }

    private static NetworkInterface network(boolean up, InetAddress... addresses) throws SocketException {
        NetworkInterface network = mock(NetworkInterface.class);
        when(network.inetAddresses()).thenReturn(Stream.of(addresses));
        when(network.isUp()).thenReturn(up);
        return network;
    }
}
