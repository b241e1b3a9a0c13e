package dev.corrosion.dns.zone;

import dev.corrosion.dns.message.RecordType;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds names by address. As in Consul, an address belongs to the nodes that have it; if there are none, to the services.
 * Sorted by address at the first question only, since few clients ask.
 */
final class ReverseNames {

    private static final List<String> IPV4 = List.of("in-addr", "arpa");
    private static final List<String> IPV6 = List.of("ip6", "arpa");
    private static final int IPV4_LABELS = 4;
    private static final int IPV6_LABELS = 32;

    private final String domain;
    private final RecordEncoder encoder;
    private final Map<String, PreparedService> services;
    private final Map<String, NodeRecords> nodes;
    private volatile @Nullable Map<String, RecordSet> byAddress;

    ReverseNames(
            String domain,
            RecordEncoder encoder,
            Map<String, PreparedService> services,
            Map<String, NodeRecords> nodes) {
        this.domain = domain;
        this.encoder = encoder;
        this.services = services;
        this.nodes = nodes;
    }

    RecordSet find(List<String> name) {
        String address = address(name);
        if (address.isEmpty()) {
            return RecordSet.EMPTY;
        }
        Map<String, RecordSet> known = byAddress;
        if (known == null) {
            known = sorted();
            byAddress = known;
        }
        return known.getOrDefault(address, RecordSet.EMPTY);
    }

    /** Returns the address in hexadecimal, or an empty string if the name does not stand for one. */
    private static String address(List<String> name) {
        int labels = name.size() - 2;
        if (labels != IPV4_LABELS && labels != IPV6_LABELS) {
            return "";
        }
        List<String> reversed = new ArrayList<>(name.subList(0, labels));
        Collections.reverse(reversed);
        List<String> suffix = name.subList(labels, name.size());
        if (labels == IPV6_LABELS) {
            return suffix.equals(IPV6) ? String.join("", reversed) : "";
        }
        byte[] address =
                suffix.equals(IPV4) ? NetUtil.createByteArrayFromIpAddressString(String.join(".", reversed)) : null;
        return address == null ? "" : ByteBufUtil.hexDump(address);
    }

    private Map<String, RecordSet> sorted() {
        Map<String, Set<String>> names = new HashMap<>();
        services.forEach((name, service) -> add(names, service.records().hosts().values(), name + ".service."));
        Map<String, Set<String>> nodeNames = new HashMap<>();
        nodes.forEach((name, node) -> add(nodeNames, node.hosts().values(), name + ".node."));
        names.putAll(nodeNames);
        return names.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> records(entry.getValue())));
    }

    private static void add(Map<String, Set<String>> names, Collection<Host> hosts, String name) {
        hosts.stream().flatMap(host -> host.addresses().stream()).forEach(address -> names.computeIfAbsent(
                        address, unknown -> new TreeSet<>())
                .add(name));
    }

    private RecordSet records(Collection<String> names) {
        List<Answer> answers = names.stream()
                .map(name -> RecordEncoder.name(name + domain))
                .filter(name -> name.length > 0)
                .map(name -> Answer.of(encoder.reference(RecordType.PTR, name)))
                .toList();
        return new RecordSet.Builder().addToAny(RecordType.PTR, answers).build();
    }
}
