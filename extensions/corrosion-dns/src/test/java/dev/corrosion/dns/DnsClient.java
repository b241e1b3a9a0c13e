package dev.corrosion.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.dns.DefaultDnsOptEcsRecord;
import io.netty.handler.codec.dns.DefaultDnsQuery;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsPtrRecord;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.handler.codec.dns.TcpDnsQueryEncoder;
import io.netty.handler.codec.dns.TcpDnsResponseDecoder;
import io.netty.util.NetUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Client with the codec of Netty, which knows nothing of the product's. */
public final class DnsClient {

    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int ID = 4711;

    private final int port;

    public DnsClient(int port) {
        this.port = port;
    }

    /** What a response says, in the words of dig. */
    public record Result(
            String code,
            boolean truncated,
            int size,
            List<String> answers,
            List<String> authority,
            List<String> more) {}

    /** Asks by UDP without EDNS. */
    public Result ask(String type, String name) throws IOException {
        return udp(type, name, 0);
    }

    /** Asks by UDP with EDNS, unless the size is 0. */
    public Result udp(String type, String name, int payloadBytes) throws IOException {
        return decode(udp(query(type, name, payloadBytes)));
    }

    /** Sends any message by UDP and returns the response. */
    public byte[] udp(byte[] message) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            socket.send(new DatagramPacket(message, message.length));
            DatagramPacket response = new DatagramPacket(new byte[65_535], 65_535);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    /** Asks several questions on one TCP connection before reading the responses. */
    public List<Result> tcp(String type, String... names) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (String name : names) {
                byte[] query = query(type, name, 0);
                socket.getOutputStream().write(new byte[] {0, (byte) query.length});
                socket.getOutputStream().write(query);
            }
            DataInputStream in = new DataInputStream(socket.getInputStream());
            List<Result> results = new ArrayList<>();
            for (int i = 0; i < names.length; i++) {
                byte[] response = new byte[in.readUnsignedShort()];
                in.readFully(response);
                results.add(decode(response));
            }
            return results;
        }
    }

    public static byte[] query(String type, String name, int payloadBytes) {
        DnsQuery query = new DefaultDnsQuery(ID).setRecursionDesired(true);
        query.addRecord(DnsSection.QUESTION, new DefaultDnsQuestion(name, DnsRecordType.valueOf(type)));
        if (payloadBytes > 0) {
            query.addRecord(DnsSection.ADDITIONAL, new DefaultDnsOptEcsRecord(payloadBytes, 0, new byte[4]));
        }
        EmbeddedChannel encoder = new EmbeddedChannel(new TcpDnsQueryEncoder());
        encoder.writeOutbound(query);
        ByteBuf framed = encoder.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(framed, 2, framed.readableBytes() - 2);
        framed.release();
        return bytes;
    }

    public static Result decode(byte[] message) {
        EmbeddedChannel decoder = new EmbeddedChannel(new TcpDnsResponseDecoder());
        decoder.writeInbound(
                Unpooled.wrappedBuffer(Unpooled.copyShort(message.length), Unpooled.wrappedBuffer(message)));
        DnsResponse response = decoder.readInbound();
        if (response.id() != ID) {
            throw new AssertionError("response with the ID " + response.id());
        }
        return new Result(
                response.code().toString().replaceAll("\\(.*", ""),
                response.isTruncated(),
                message.length,
                records(response, DnsSection.ANSWER),
                records(response, DnsSection.AUTHORITY),
                records(response, DnsSection.ADDITIONAL));
    }

    private static List<String> records(DnsResponse response, DnsSection section) {
        List<String> records = new ArrayList<>();
        for (int i = 0; i < response.count(section); i++) {
            DnsRecord record = response.recordAt(section, i);
            records.add(record.name() + " " + record.type().name() + " " + data(record));
        }
        return records;
    }

    private static String data(DnsRecord record) {
        if (record instanceof DnsPtrRecord pointer) {
            return pointer.hostname();
        }
        ByteBuf data = ((DnsRawRecord) record).content().duplicate();
        return switch (record.type().name()) {
            case "A", "AAAA" -> NetUtil.bytesToIpAddress(ByteBufUtil.getBytes(data));
            case "CNAME", "NS" -> DefaultDnsRecordDecoder.decodeName(data);
            case "SOA" -> DefaultDnsRecordDecoder.decodeName(data) + " " + DefaultDnsRecordDecoder.decodeName(data);
            case "SRV" ->
                String.format(
                        Locale.ROOT,
                        "%d %d %d %s",
                        data.readUnsignedShort(),
                        data.readUnsignedShort(),
                        data.readUnsignedShort(),
                        DefaultDnsRecordDecoder.decodeName(data));
            case "TXT" -> texts(data);
            default -> "";
        };
    }

    private static String texts(ByteBuf data) {
        List<String> texts = new ArrayList<>();
        while (data.isReadable()) {
            texts.add(data.readString(data.readUnsignedByte(), StandardCharsets.UTF_8));
        }
        return String.join(" ", texts);
    }
}
