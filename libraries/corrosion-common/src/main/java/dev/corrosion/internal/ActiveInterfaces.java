package dev.corrosion.internal;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.stream.Stream;

/** Selects the network interfaces at which this machine can be reached. */
public final class ActiveInterfaces {

    private ActiveInterfaces() {}

    /**
     * Returns those that have an address and are up, by their index. Windows has dozens without an address, and lists all its adapters
     * for each question about the state of one.
     */
    public static Stream<NetworkInterface> among(Stream<NetworkInterface> all) {
        return all.filter(network -> network.inetAddresses().findAny().isPresent())
                .filter(ActiveInterfaces::isUp)
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex));
    }

    private static boolean isUp(NetworkInterface network) {
        try {
            return network.isUp();
        } catch (SocketException gone) {
            return false;
        }
    }
}
