package dev.corrosion.dns.zone;

import java.util.List;

/** Finds the addresses of host names without waiting. */
@FunctionalInterface
public interface HostLookup {

    /** Returns the IPv4 and IPv6 addresses, or an empty list if they are not known. */
    List<byte[]> addresses(String host);

    /** Called when a zone begins to use a host name. Must not block. */
    default void need(String host) {}

    /** Called when a zone has stopped using a host name. */
    default void release(String host) {}
}
