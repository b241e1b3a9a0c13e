package dev.corrosion.dns.zone;

import dev.corrosion.dns.message.RecordType;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.List;

/**
 * A host on which instances run, and the records for it.
 *
 * @param isName whether it was registered with a name, whose addresses may change
 * @param target name for SRV records; empty if the registered name is not valid in DNS
 * @param addresses its addresses in hexadecimal; empty if they are not known
 * @param records an A or AAAA record for each address
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Host(boolean isName, byte[] target, List<String> addresses, List<byte[]> records) {

    /** Label below which there is a name for each address in hexadecimal, since SRV records cannot contain addresses. */
    static final String ADDRESS_LABEL = "addr";

    static Host of(String host, String domain, RecordEncoder encoder, HostLookup lookup) {
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
        List<byte[]> addresses = literal == null ? lookup.addresses(host) : List.of(literal);
        String target = literal == null ? host : ByteBufUtil.hexDump(literal) + "." + ADDRESS_LABEL + "." + domain;
        return new Host(
                literal == null,
                RecordEncoder.name(target),
                addresses.stream().map(ByteBufUtil::hexDump).toList(),
                addresses.stream().map(encoder::address).toList());
    }

    /**
     * Begins the records of a name that stands for several hosts, with their addresses. While no address is known, the
     * name is an alias of a host instead: clients that follow it may have better luck.
     */
    static RecordSet.Builder addresses(Collection<Host> hosts, RecordEncoder encoder) {
        List<Answer> addresses = Answer.distinct(
                hosts.stream().flatMap(host -> host.records().stream()).map(Answer::of));
        RecordSet.Builder result = new RecordSet.Builder().addAddresses(addresses);
        if (addresses.isEmpty()) {
            hosts.stream()
                    .filter(host -> host.isName() && host.target().length > 0)
                    .findFirst()
                    .map(host -> List.of(Answer.of(encoder.reference(RecordType.CNAME, host.target()))))
                    .ifPresent(alias -> result.add(RecordType.A, alias)
                            .add(RecordType.AAAA, alias)
                            .addToAny(RecordType.CNAME, alias));
        }
        return result;
    }
}
