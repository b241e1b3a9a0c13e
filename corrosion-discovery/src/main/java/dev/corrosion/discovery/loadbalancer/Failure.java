package dev.corrosion.discovery.loadbalancer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/** How far a request came that ended with an exception. HTTP clients are optional, so some types are known by name. */
enum Failure {
    /** There was no connection, so the instance cannot have seen the request. */
    NOT_SENT,
    NO_ANSWER,
    /** The caller gave up, which says nothing about the instance. */
    CANCELLED,
    OTHER;

    private static final int MAX_CAUSES = 16;

    static Failure of(Throwable thrown) {
        List<Throwable> causes = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        if (Thread.currentThread().isInterrupted()
                || causes.stream().anyMatch(InterruptedException.class::isInstance)) {
            return CANCELLED;
        } else if (causes.stream().anyMatch(Failure::isOfConnecting)
                && causes.stream().noneMatch(Failure::wasSent)) {
            return NOT_SENT;
        } else if (causes.stream().anyMatch(Failure::isOfTransport)) {
            return NO_ANSWER;
        }
        return OTHER;
    }

    private static boolean isOfConnecting(Throwable cause) {
        return cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException
                || cause instanceof UnresolvedAddressException
                || cause.getClass().getSimpleName().endsWith("ConnectTimeoutException")
                || (cause instanceof SocketTimeoutException
                        && "Connect timed out".equalsIgnoreCase(cause.getMessage()));
    }

    /** HttpURLConnection connects a second time by itself if a request gets no answer, and for a redirect. */
    private static boolean wasSent(Throwable cause) {
        return Arrays.stream(cause.getStackTrace())
                .map(StackTraceElement::getMethodName)
                .anyMatch(method -> method.startsWith("parseHTTP") || method.startsWith("followRedirect"));
    }

    /** Spring's factory for the JDK's client reports a timeout as a cancellation. */
    private static boolean isOfTransport(Throwable cause) {
        String type = cause.getClass().getSimpleName();
        return cause instanceof IOException
                || cause instanceof CancellationException
                || type.endsWith("TimeoutException")
                || type.equals("AbortedException");
    }
}
