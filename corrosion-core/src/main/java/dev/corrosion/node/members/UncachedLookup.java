package dev.corrosion.node.members;

import dev.corrosion.node.runtime.NameLookup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Asks the system's resolver each time. The JVM keeps an answer for 30 s, on top of the time for which DNS has kept it, and only has
 * settings for the whole application. But its cache tells upper from lower case, while DNS does not (RFC 4343). So each lookup spells
 * the name differently. Thread-safe.
 */
public final class UncachedLookup implements NameLookup {

    public static final NameLookup SYSTEM = new UncachedLookup(InetAddress::getAllByName, PodDomains::settings);

    /** Bounds the entries in the cache of a JVM that never expires them. */
    private static final int SPELLINGS = 1024;

    interface Resolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final Supplier<List<String>> settings;
    private final AtomicInteger lookups = new AtomicInteger();

    /** @param settings the lines of {@code resolv.conf} */
    UncachedLookup(Resolver resolver, Supplier<List<String>> settings) {
        this.resolver = resolver;
        this.settings = settings;
    }

    @Override
    public List<InetSocketAddress> resolve(String host, int port) throws UnknownHostException {
        return resolve(host, List.of(host), port);
    }

    @Override
    public List<InetSocketAddress> resolveService(String host, int port) throws UnknownHostException {
        return resolve(host, PodDomains.complete(host, settings.get()), port);
    }

    @Override
    public List<InetSocketAddress> resolvePod(String pod, String service, int port) throws UnknownHostException {
        List<String> candidates = PodDomains.complete(service, settings.get()).stream()
                .map(name -> pod + "." + name)
                .toList();
        return resolve(pod + "." + service, candidates, port);
    }

    @Override
    public boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false; // the node then names this seed node as missing
        }
    }

    private List<InetSocketAddress> resolve(String host, List<String> candidates, int port)
            throws UnknownHostException {
        if (SeedResolver.isFixed(host)) {
            return Stream.of(resolver.addresses(host))
                    .map(address -> new InetSocketAddress(address, port))
                    .toList();
        }
        List<InetSocketAddress> found = new ArrayList<>();
        for (InetAddress address : addressesOfFirst(candidates)) {
            // Messages show the name as it was configured. The bytes lack the scope of a link-local address.
            found.add(new InetSocketAddress(
                    address.isLinkLocalAddress() ? address : InetAddress.getByAddress(host, address.getAddress()),
                    port));
        }
        return found;
    }

    private InetAddress[] addressesOfFirst(List<String> hosts) throws UnknownHostException {
        try {
            return addresses(hosts.get(0));
        } catch (UnknownHostException e) {
            if (hosts.size() == 1) {
                throw e;
            }
            return addressesOfFirst(hosts.subList(1, hosts.size()));
        }
    }

    private InetAddress[] addresses(String host) throws UnknownHostException {
        try {
            return resolver.addresses(spelling(host, Math.floorMod(lookups.getAndIncrement(), SPELLINGS)));
        } catch (UnknownHostException e) {
            return resolver.addresses(host); // the file of jdk.net.hosts.file is case-sensitive
        }
    }

    /** The bits of the number say which letters change their case. The first letter always does, so the configured spelling stays uncached. */
    private static String spelling(String host, int number) {
        char[] name = host.toCharArray();
        int bits = number << 1 | 1;
        for (int i = 0; i < name.length; i++) {
            if (name[i] <= 'z' && Character.isLetter(name[i])) {
                if ((bits & 1) == 1) {
                    name[i] = Character.isUpperCase(name[i])
                            ? Character.toLowerCase(name[i])
                            : Character.toUpperCase(name[i]);
                }
                bits >>= 1;
            }
        }
        return new String(name);
    }
}
