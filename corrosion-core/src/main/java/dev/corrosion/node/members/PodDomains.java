package dev.corrosion.node.members;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The search domains of a pod's resolver. Kubernetes lists {@code NAMESPACE.svc.DOMAIN}, {@code svc.DOMAIN} and {@code DOMAIN}, and then
 * those of the machine. A Service without pods has no name in DNS, so the resolver would go on to these. They may take seconds to fail,
 * or have an address for every name.
 */
final class PodDomains {

    private static final String SERVICES = "svc.";

    private PodDomains() {}

    /** Returns the lines of the resolver's settings; none on a system without that file. */
    static List<String> settings() {
        try {
            return Files.readAllLines(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the full names that the name of a Service may stand for, in the order of the search. Outside a pod, it is left as it is. */
    static List<String> complete(String host, List<String> settings) {
        List<String> domains = searchDomains(settings);
        if (host.endsWith(".") || domains.size() < 3 || !areOfAPod(domains)) {
            return List.of(host);
        }
        String services = domains.get(1);
        if (host.toLowerCase(Locale.ROOT).endsWith("." + services)) {
            return List.of(host + ".");
        }
        List<String> names = new ArrayList<>();
        for (String domain : domains) {
            if (("." + domain).endsWith("." + services) || domain.equals(domains.get(2))) {
                names.add(host + "." + domain + ".");
            }
        }
        if (host.contains(".") && !host.endsWith(".svc")) {
            names.add(host + "."); // it may be outside the cluster
        }
        return names;
    }

    private static boolean areOfAPod(List<String> domains) {
        return domains.get(0).endsWith("." + domains.get(1)) && domains.get(1).equals(SERVICES + domains.get(2));
    }

    /** The last such line counts. */
    private static List<String> searchDomains(List<String> settings) {
        return settings.stream()
                .map(line -> List.of(line.toLowerCase(Locale.ROOT).strip().split("\\.?(\\s+|$)")))
                .filter(words -> words.size() > 1 && words.get(0).equals("search"))
                .reduce((earlier, later) -> later)
                .map(words -> words.subList(1, words.size()))
                .orElse(List.of());
    }
}
