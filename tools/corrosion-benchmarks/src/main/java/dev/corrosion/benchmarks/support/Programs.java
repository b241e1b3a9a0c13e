package dev.corrosion.benchmarks.support;

import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts agents, applications and other products on loopback, each in an empty directory. Closing kills them and deletes their files. */
public final class Programs implements AutoCloseable {

    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** Range below the ports of outgoing connections, which could otherwise take a port before its program has started. */
    private static final int FIRST_PORT = 20_000;

    private static final int LAST_PORT = 32_767;
    private static final int KEY_BYTES = 32;

    /** Shared by all groups, since several may be starting their programs. */
    private static final AtomicInteger NEXT_PORT = new AtomicInteger();

    private final TemporaryDirectory directory;
    private final List<Program> started = new CopyOnWriteArrayList<>();
    private final Thread killer = new Thread(this::end, "kill-programs");
    private final String secret;

    /** Gossip port of the first member, which the others join. A group therefore holds one cluster. */
    private int seedPort;

    public Programs() throws IOException {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        secret = "random-key:" + Base64.getEncoder().encodeToString(key);
        directory = TemporaryDirectory.create("corrosion-programs");
        Runtime.getRuntime().addShutdownHook(killer);
    }

    /** Returns a port that is free for TCP and UDP, and that has not been returned lately. */
    public int freePort() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int ports = LAST_PORT - FIRST_PORT + 1;
        for (int tried = 1; ; tried++) {
            try (ServerSocket tcp = new ServerSocket(FIRST_PORT + NEXT_PORT.getAndIncrement() % ports, 1, loopback);
                    DatagramSocket udp = new DatagramSocket(tcp.getLocalPort(), loopback)) {
                return udp.getLocalPort();
            } catch (BindException e) {
                if (tried == ports) {
                    throw e;
                }
            }
        }
    }

    /** Writes a file, and returns its absolute path. */
    public String file(String name, String content) throws IOException {
        return Files.writeString(directory.path().resolve(name), content).toString();
    }

    /** Starts a program whose command makes it serve HTTP on the given port. */
    public Program start(int port, List<String> command) throws IOException {
        Path own = Files.createDirectory(directory.path().resolve("program-" + started.size()));
        Path log = own.resolve("log");
        Process process = new ProcessBuilder(command)
                .directory(own.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Program program = new Program(process, port, log);
        started.add(program);
        return program;
    }

    /** Starts an agent or an application as a member of the cluster, with the HTTP API. */
    public Program node(List<String> command, String... properties) throws IOException {
        int port = freePort();
        List<String> all = new ArrayList<>(command);
        all.addAll(memberProperties());
        all.add("--corrosion.http.port=" + port);
        all.addAll(List.of(properties));
        return start(port, all);
    }

    /** Returns the properties with which one more node joins the cluster. */
    public List<String> memberProperties() throws IOException {
        int port = gossipPort();
        return List.of(
                "--corrosion.node.name=n" + started.size(),
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=" + port,
                "--corrosion.cluster.bootstrap=127.0.0.1:" + seedPort,
                "--corrosion.security.secret=" + secret);
    }

    /**
     * Starts a member of a Consul cluster, with the timing of Raft that Consul advises for production.
     *
     * @param servers number of servers in the cluster if this member is one of them, otherwise 0
     */
    public Program consul(Path consul, int servers, int dnsPort) throws IOException {
        int port = freePort();
        int gossipPort = gossipPort();
        String configuration = String.format(
                Locale.ROOT,
                """
                {"node_name": "n%d", "data_dir": "data", "log_level": "err", "disable_update_check": true,
                 "server": %b, "bootstrap_expect": %d, "performance": {"raft_multiplier": 1},
                 "bind_addr": "127.0.0.1", "retry_join": ["127.0.0.1:%d"], "retry_interval": "1s",
                 "ports": {"http": %d, "serf_lan": %d, "dns": %d, "server": %d, "serf_wan": -1}}
                """,
                started.size(),
                servers > 0,
                servers,
                seedPort,
                port,
                gossipPort,
                dnsPort,
                freePort());
        return start(port, List.of(consul.toString(), "agent", "-config-file=" + file(port + ".json", configuration)));
    }

    private int gossipPort() throws IOException {
        int port = freePort();
        seedPort = seedPort == 0 ? port : seedPort;
        return port;
    }

    /** Runs a command to its end, and returns what it has printed. */
    public static String output(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream printed = process.getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns the first line that a program prints for {@code -v}. */
    public static String version(String program) throws IOException {
        return output(program, "-v").lines().findFirst().orElse("unknown");
    }

    private void end() {
        started.forEach(Program::kill);
        directory.close();
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(killer);
        } catch (IllegalStateException e) {
            return; // already shutting down: the hook kills the programs
        }
        end();
    }
}
