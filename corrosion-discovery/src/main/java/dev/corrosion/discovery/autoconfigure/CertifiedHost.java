package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.IpNetwork;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the host to register for a server with TLS. Callers verify it against the certificate, which seldom has the address of
 * the machine. Thread-safe.
 */
final class CertifiedHost {

    /** What a URI accepts as a name. */
    private static final Pattern HOST_NAME = Pattern.compile("(?i)([a-z0-9-]+\\.)*[a-z][a-z0-9-]*");

    private static final Logger log = LoggerFactory.getLogger(CertifiedHost.class);

    private final String property;
    private final Callable<List<CertificateNames>> certificates;
    private final Resolver resolver;

    /** The choice for each host that the machine has had. */
    private final Map<String, String> chosen = new ConcurrentHashMap<>();

    /**
     * @param property the prefix of the server's TLS properties
     * @param certificates reads those that the server may present; none if it has no TLS
     */
    CertifiedHost(String property, Callable<List<CertificateNames>> certificates, Resolver resolver) {
        this.property = property;
        this.certificates = certificates;
        this.resolver = resolver;
    }

    /**
     * Returns the host, or a name for it if only that is in the certificate. Warns once if callers will refuse the result.
     *
     * @param configured whether the application has asked for this host, which is then never replaced
     */
    String choose(String host, boolean configured) {
        return chosen.computeIfAbsent(host, first -> search(host, configured));
    }

    private String search(String host, boolean configured) {
        List<CertificateNames> all;
        try {
            all = certificates.call();
            if (all.isEmpty() || all.stream().anyMatch(certificate -> certificate.cover(host))) {
                return host;
            }
        } catch (Exception e) {
            log.debug("Cannot compare the certificate of {} with {}, so that host is registered", property, host, e);
            return host;
        }
        Optional<String> name = configured || !IpNetwork.isLiteral(host)
                ? Optional.empty()
                : findName(IpNetwork.parse(host).address(), all);
        if (name.isPresent()) {
            log.info("Registering {} in place of {}, which the certificate of {} lacks", name.get(), host, property);
        } else {
            log.warn(
                    "The certificate of {} is not valid for {}, at which this application is registered, so callers that verify"
                            + " the host will fail. It is valid for {}. Add the host to the certificate, or set"
                            + " corrosion.discovery.hostname to a name in it that leads to this instance",
                    property,
                    host,
                    all.stream()
                            .flatMap(one -> Stream.concat(one.names().stream(), one.addresses().stream()))
                            .toList());
        }
        return name.orElse(host);
    }

    private Optional<String> findName(InetAddress address, List<CertificateNames> all) {
        List<String> candidates = new ArrayList<>();
        for (String name : all.get(0).names()) {
            if (name.startsWith("*.")) {
                resolver.namesOfMachine(address)
                        .forEach(own -> candidates.add(own.split("\\.", 2)[0] + name.substring(1)));
            } else {
                candidates.add(name);
            }
        }
        return candidates.stream()
                .distinct()
                .filter(name -> HOST_NAME.matcher(name).matches())
                .filter(name -> all.stream().allMatch(certificate -> certificate.cover(name)))
                .filter(name -> leadsOnlyTo(address, resolver.addresses(name)))
                .findFirst();
    }

    /** A name that other machines share would bring them the calls for this instance. */
    private boolean leadsOnlyTo(InetAddress address, List<InetAddress> resolved) {
        return resolved.contains(address)
                && resolved.stream().allMatch(one -> one.equals(address) || resolver.isLocal(one));
    }

    /** The name service and the interfaces of the machine. Tests replace them. */
    static class Resolver {

        List<InetAddress> addresses(String name) {
            try {
                return List.of(InetAddress.getAllByName(name));
            } catch (UnknownHostException e) {
                return List.of();
            }
        }

        boolean isLocal(InetAddress address) {
            try {
                return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            } catch (SocketException e) {
                return false;
            }
        }

        /** Returns the name of an address, and that of the machine. */
        List<String> namesOfMachine(InetAddress address) {
            try {
                return List.of(
                        address.getCanonicalHostName(),
                        InetAddress.getLocalHost().getHostName());
            } catch (UnknownHostException e) {
                return List.of(address.getCanonicalHostName());
            }
        }
    }
}
