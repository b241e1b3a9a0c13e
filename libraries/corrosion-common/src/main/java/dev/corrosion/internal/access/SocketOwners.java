package dev.corrosion.internal.access;

import dev.corrosion.internal.Pool;
import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringTokenizer;
import java.util.concurrent.CompletableFuture;

/** Finds the user of a TCP socket on this machine, in the tables that Linux has below {@code /proc}. Thread-safe. */
public final class SocketOwners {

    /** {@code /proc/net} is a link into this directory, which systemd's {@code ProcSubset=pid} hides. */
    public static final SocketOwners SYSTEM = new SocketOwners(Path.of("/proc/self"));

    /** The JVM's sockets are in this table, also those with IPv4 addresses. */
    private static final String IPV6_TABLE = "net/tcp6";

    private static final String IPV4_TABLE = "net/tcp";

    /** A user namespace shows this ID for all users that it does not map. */
    private static final long UNMAPPED = 65_534;

    private static final String ALL_USERS = "4294967295";

    /** The kernel can skip a line if other sockets change between two reads of a table. */
    private static final int ATTEMPTS = 3;

    private static final int FIELDS_BEFORE_USER = 4;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private record Lookup(InetSocketAddress local, InetSocketAddress remote, CompletableFuture<OptionalLong> user) {}

    private final Path process;
    private final Pool reader = new Pool("corrosion-socket-owners", 1, 1);

    /** Guarded by this. The servers limit their connections, each of which has one lookup. */
    private List<Lookup> waiting = new ArrayList<>();

    /** The kernel takes milliseconds even for an empty table, so the one that had the last socket is read first. */
    private volatile List<String> tables = List.of(IPV6_TABLE, IPV4_TABLE);

    /** @param process directory of this process in {@code /proc} */
    public SocketOwners(Path process) {
        this.process = process;
    }

    /** Returns the user of a port of this process; empty if the system cannot tell that user from others. Blocks. */
    OptionalLong ofListener(InetSocketAddress address) {
        Lookup lookup = new Lookup(address, new InetSocketAddress(0), new CompletableFuture<>());
        try {
            read(List.of(lookup));
            OptionalLong user = lookup.user().join();
            boolean ambiguous = user.equals(OptionalLong.of(UNMAPPED))
                    && !Files.readString(process.resolve("uid_map")).contains(ALL_USERS);
            return ambiguous ? OptionalLong.empty() : user;
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /**
     * Returns the user of the client's socket; empty if no process of this machine has it open. Does not block. A table has a line for
     * each socket of the machine, so all lookups that wait share one pass.
     */
    CompletableFuture<OptionalLong> ofClient(InetSocketAddress client, InetSocketAddress server) {
        Lookup lookup = new Lookup(client, server, new CompletableFuture<>());
        synchronized (this) {
            if (waiting.isEmpty()) {
                reader.execute(this::readWaiting);
            }
            waiting.add(lookup);
        }
        return lookup.user();
    }

    private void readWaiting() {
        List<Lookup> lookups;
        synchronized (this) {
            lookups = waiting;
            waiting = new ArrayList<>();
        }
        try {
            read(lookups);
        } catch (IOException | RuntimeException | Error e) {
            lookups.forEach(lookup -> lookup.user().completeExceptionally(e));
        }
    }

    private void read(List<Lookup> lookups) throws IOException {
        Map<String, List<Lookup>> wanted = new HashMap<>();
        for (Lookup lookup : lookups) {
            for (String key : keys(lookup)) {
                wanted.computeIfAbsent(key, first -> new ArrayList<>()).add(lookup);
            }
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (String table : tables) {
                Path file = process.resolve(table);
                if (!wanted.isEmpty() && Files.exists(file)) { // a kernel without IPv6 has one table
                    read(file, wanted);
                    if (wanted.isEmpty()) {
                        tables = List.of(table, table.equals(IPV6_TABLE) ? IPV4_TABLE : IPV6_TABLE);
                    }
                }
            }
        }
        lookups.forEach(lookup -> lookup.user().complete(OptionalLong.empty()));
    }

    /** Answers and removes the lookups whose sockets a table has. */
    private static void read(Path table, Map<String, List<Lookup>> wanted) throws IOException {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(new GrowingReads(Files.newInputStream(table)), StandardCharsets.ISO_8859_1))) {
            String line;
            while (!wanted.isEmpty() && (line = lines.readLine()) != null) {
                StringTokenizer fields = new StringTokenizer(line);
                fields.nextToken();
                List<Lookup> found = wanted.get(fields.nextToken() + " " + fields.nextToken());
                if (found != null) {
                    OptionalLong user = user(fields);
                    keys(found.get(0)).forEach(wanted::remove);
                    found.forEach(lookup -> lookup.user().complete(user));
                }
            }
        }
    }

    /**
     * Reads little at first. The kernel searches its sparse table until a read is full, which a large one seldom is before the end.
     * Many small reads would cost more on a machine with many sockets.
     */
    private static final class GrowingReads extends FilterInputStream {

        private static final int LINE_BYTES = 150;

        private long done;

        GrowingReads(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int read = in.read(into, offset, (int) Math.min(length, LINE_BYTES + done / 16));
            done += Math.max(0, read);
            return read;
        }

        @Override
        public int available() {
            return 0; // so that a reader does not read ahead
        }
    }

    /** A socket that its process has closed stays in the table for a while, without an inode and with the ID of root. */
    private static OptionalLong user(StringTokenizer fields) {
        for (int i = 0; i < FIELDS_BEFORE_USER; i++) {
            fields.nextToken();
        }
        long user = Long.parseLong(fields.nextToken());
        fields.nextToken();
        return fields.nextToken().equals("0") ? OptionalLong.empty() : OptionalLong.of(user);
    }

    /** Returns the addresses as the tables have them. A connection by IPv4 can be in either table. */
    private static List<String> keys(Lookup lookup) {
        String ipv6 = key(lookup, IPV6_BYTES);
        boolean isIpv4 = lookup.local().getAddress().getAddress().length == IPV4_BYTES;
        return isIpv4 ? List.of(ipv6, key(lookup, IPV4_BYTES)) : List.of(ipv6);
    }

    private static String key(Lookup lookup, int bytes) {
        return text(lookup.local(), bytes) + " " + text(lookup.remote(), bytes);
    }

    /** The kernel prints an address as words in the byte order of the processor. */
    private static String text(InetSocketAddress socket, int bytes) {
        ByteBuffer words = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
        InetAddress address = socket.getAddress();
        if (!address.isAnyLocalAddress()) {
            byte[] own = address.getAddress();
            words.put(bytes - own.length, own);
            if (own.length < bytes) {
                words.putShort(bytes - own.length - Short.BYTES, (short) -1); // ::ffff:127.0.0.1
            }
        }
        StringBuilder text = new StringBuilder();
        while (words.hasRemaining()) {
            text.append(HEX.toHexDigits(words.getInt()));
        }
        return text + ":" + HEX.toHexDigits((short) socket.getPort());
    }
}
