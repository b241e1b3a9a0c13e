package dev.corrosion.dns.zone;

import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.dns.message.RecordType;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** All names below the domain and their records at one time. Immutable. */
public final class Zone {

    private static final String SERVICE = "service";
    private static final String NODE = "node";
    private static final String DATACENTER = "dc";
    private static final String SERVER = "ns";

    /** Labels that name a protocol or tag, as in {@code _orders._tcp}, begin with this character. */
    private static final String UNDERSCORE = "_";

    private static final Pattern NORMALIZED = Pattern.compile("[a-z0-9](?:[a-z0-9-]*[a-z0-9])?");
    private static final Pattern ADDRESS = Pattern.compile("[0-9a-f]{8}|[0-9a-f]{32}");

    private final ZoneOptions options;
    private final RecordEncoder encoder;
    private final List<String> domain;
    private final int domainBytes;
    private final Map<String, PreparedService> services;
    private final Map<String, NodeRecords> nodes;
    private final Map<String, NodeRecords> nodesById;
    private final byte[] authority;
    private final ReverseNames reverse;

    /**
     * @param services services by normalized name; immutable
     * @param nodes nodes by normalized name
     * @param nodesById nodes by ID
     * @param serial changes with the content
     */
    Zone(
            ZoneOptions options,
            Map<String, PreparedService> services,
            Map<String, NodeRecords> nodes,
            Map<String, NodeRecords> nodesById,
            int serial) {
        this.options = options;
        this.encoder = new RecordEncoder(options.ttl());
        this.domain = List.of(options.domain().split("\\.", -1));
        this.domainBytes = RecordEncoder.name(options.domain()).length;
        this.services = services;
        this.nodes = Map.copyOf(nodes);
        this.nodesById = Map.copyOf(nodesById);
        this.authority = encoder.authority(
                RecordEncoder.name(SERVER + "." + options.domain()),
                RecordEncoder.name("hostmaster." + options.domain()),
                serial);
        this.reverse = new ReverseNames(options.domain(), encoder, this.services, this.nodes);
    }

    /** Returns the SOA record of the domain, which a response without an answer contains. */
    public byte[] authority() {
        return authority;
    }

    /** Returns the length of the domain in a message. */
    public int domainBytes() {
        return domainBytes;
    }

    /** Returns whether a name is the domain or below it. */
    public boolean contains(List<String> name) {
        int before = name.size() - domain.size();
        return before >= 0 && name.subList(before, name.size()).equals(domain);
    }

    /** Returns the names of nodes and services at an address, for a question such as {@code 7.0.0.10.in-addr.arpa}. */
    public RecordSet reverse(List<String> name) {
        return reverse.find(name);
    }

    /**
     * Returns the records of a name in the domain, or null if there is no such name.
     *
     * @param name name that the domain {@linkplain #contains contains}
     */
    public @Nullable RecordSet find(List<String> name) {
        List<String> relative = name.subList(0, name.size() - domain.size());
        if (relative.isEmpty()) {
            return domain();
        }
        List<String> labels = withoutDatacenter(relative);
        if (labels.isEmpty()) {
            return RecordSet.EMPTY;
        }
        String kind = labels.get(labels.size() - 1);
        List<String> rest = labels.subList(0, labels.size() - 1);
        if (kind.startsWith(UNDERSCORE)) {
            return service(labels); // RFC 2782 without the label "service"
        }
        return switch (kind) {
            case SERVICE -> rest.isEmpty() ? RecordSet.EMPTY : service(rest);
            case NODE -> rest.isEmpty() ? RecordSet.EMPTY : node(String.join(".", rest));
            case Host.ADDRESS_LABEL -> rest.isEmpty() ? RecordSet.EMPTY : address(rest);
            case SERVER -> rest.isEmpty() ? server() : null;
            case DATACENTER -> rest.isEmpty() ? RecordSet.EMPTY : null;
            default -> null;
        };
    }

    /** Removes the datacenter in either form of Consul: {@code dc1} or {@code dc1.dc}. */
    private List<String> withoutDatacenter(List<String> labels) {
        int last = labels.size() - 1;
        if (last > 0
                && labels.get(last).equals(DATACENTER)
                && labels.get(last - 1).equals(options.datacenter())) {
            return labels.subList(0, last - 1);
        }
        return labels.get(last).equals(options.datacenter()) ? labels.subList(0, last) : labels;
    }

    private RecordSet domain() {
        return new RecordSet.Builder()
                .addToAny(RecordType.SOA, List.of(Answer.of(authority)))
                .addToAny(
                        RecordType.NS,
                        List.of(Answer.of(
                                encoder.reference(RecordType.NS, RecordEncoder.name(SERVER + "." + options.domain())))))
                .build();
    }

    private RecordSet server() {
        return new RecordSet.Builder()
                .addAddresses(options.serverAddresses().stream()
                        .map(encoder::address)
                        .map(Answer::of)
                        .toList())
                .build();
    }

    /** Returns the records for an address in hexadecimal, to which SRV records refer. */
    private @Nullable RecordSet address(List<String> labels) {
        String address = labels.get(0);
        return labels.size() == 1 && ADDRESS.matcher(address).matches()
                ? new RecordSet.Builder()
                        .addAddresses(List.of(Answer.of(encoder.address(ByteBufUtil.decodeHexDump(address)))))
                        .build()
                : null;
    }

    private @Nullable RecordSet node(String name) {
        NodeRecords byId = nodesById.get(name);
        NodeRecords found = byId == null ? find(nodes, name) : byId;
        return found == null ? null : found.records();
    }

    /** Returns the records for {@code service}, {@code tag.service} or {@code _service._tag}. */
    private @Nullable RecordSet service(List<String> labels) {
        int last = labels.size() - 1;
        String name = labels.get(last);
        if (last == 1 && name.startsWith(UNDERSCORE) && labels.get(0).startsWith(UNDERSCORE)) {
            String tag = name.substring(1);
            return service(labels.get(0).substring(1), tag.equals("tcp") ? "" : tag);
        }
        RecordSet found = service(name, String.join(".", labels.subList(0, last)));
        if (found == null && last > 0) {
            // The name of the service may contain dots, or be too long for a label.
            found = service(String.join(".", labels), "");
        }
        return found == null && last == 0 && name.startsWith(UNDERSCORE) ? RecordSet.EMPTY : found;
    }

    private @Nullable RecordSet service(String name, String tag) {
        PreparedService found = find(services, name);
        if (found == null) {
            return null;
        }
        RecordSet records =
                tag.isEmpty() ? found.records().all() : found.records().byTag().get(tag);
        return records == null || records.byType().isEmpty() ? null : records;
    }

    /** Finds a name in any spelling. */
    private static <T> @Nullable T find(Map<String, T> byName, String name) {
        T found = byName.get(name);
        return found != null || NORMALIZED.matcher(name).matches() ? found : byName.get(ServiceName.normalize(name));
    }
}
