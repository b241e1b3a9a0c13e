package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.IpNetwork;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The causes of a failed attempt. They never show that a request was not sent, since clients follow redirects and
 * reconnect by themselves. HTTP clients are optional, so some types are known by name.
 */
record Causes(Throwable thrown) {

    private static final int MAX_CAUSES = 16;

    /** Netty ends its message with the address, as in {@code name/10.0.0.1:80}, {@code /10.0.0.1:80} or {@code /[0:0:0:0:0:0:0:1]:80}. */
    private static final Pattern ADDRESS = Pattern.compile(".* (?<name>[^ /]*)/(?<ip>[^ /]+):(?<port>[0-9]{1,5})");

    private boolean include(Predicate<Throwable> kind) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(kind);
    }

    private static boolean hasName(Throwable cause, String suffix) {
        return cause.getClass().getName().endsWith(suffix);
    }

    Chooser.Outcome outcome() {
        if (Thread.currentThread().isInterrupted() || include(InterruptedException.class::isInstance)) {
            return Chooser.Outcome.CANCELLED;
        }
        boolean refused =
                include(cause -> cause instanceof ConnectException || cause instanceof NoRouteToHostException);
        return refused && !isTimeout() ? Chooser.Outcome.REFUSED : Chooser.Outcome.FAILURE;
    }

    /** Returns whether a connection has failed, and neither a timeout nor the caller has ended the attempt. */
    boolean isConnectionFailure() {
        return outcome() != Chooser.Outcome.CANCELLED
                && include(cause -> cause instanceof IOException || hasName(cause, ".AbortedException"))
                && !isTimeout()
                && !include(CancellationException.class::isInstance);
    }

    private boolean isTimeout() {
        return include(cause -> cause instanceof InterruptedIOException || hasName(cause, "TimeoutException"));
    }

    boolean isRefusalBy(ServiceInstance instance) {
        return include(
                cause -> cause instanceof ConnectException && names(String.valueOf(cause.getMessage()), instance));
    }

    /** IP addresses are compared as bytes, since an IPv6 address has many spellings. */
    private static boolean names(String message, ServiceInstance instance) {
        Matcher address = ADDRESS.matcher(message);
        if (!address.matches() || Integer.parseInt(address.group("port")) != instance.getPort()) {
            return false;
        }
        InetAddress ip = IpNetwork.addressOf(instance.getHost());
        return ip == null
                ? address.group("name").equalsIgnoreCase(instance.getHost())
                : ip.equals(IpNetwork.addressOf(address.group("ip")));
    }
}
