import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts a gateway and several instances of the services orders and stock, each in its own process. Executed by the
 * scripts {@code demo} and {@code demo.cmd} as a single source file, in the root of the project; requires only a JDK.
 */
final class Demo {

    private static final boolean WINDOWS = System.getProperty("os.name").startsWith("Windows");
    private static final String COMMAND = WINDOWS ? ".\\demo.cmd" : "./demo";
    private static final Duration FORM_TIMEOUT = Duration.ofSeconds(180);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final int REQUEST_TIMEOUT_MILLIS = 2000;
    private static final long POLL_MILLIS = 200;
    private static final int PROGRESS_SECONDS = 3;
    private static final int SECRET_BYTES = 32;
    private static final List<String> REGIONS = List.of("europe", "america", "asia");
    private static final int TAIL_LINES = 40;

    /** Options for a quick start rather than for throughput. A class archive would cost more than it saves in one run. */
    private static final List<String> JAVA = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-Xms128m",
            "-Xmx128m",
            "-XX:MetaspaceSize=128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThresholdScaling=3",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private final Path jar;
    private final List<Role> roles;
    private final int firstPort;
    private final Path directory;
    private final String secret;
    private final List<String> peers;
    private final List<Node> nodes = new ArrayList<>();
    private volatile boolean stopping;

    /** Profile, name and region of a process. The regions are simulated; all processes run on this machine. */
    private record Role(String profile, String name, String region) {}

    private record Node(Role role, int port, Process process, Path log) {

        String url() {
            return "http://127.0.0.1:" + port;
        }
    }

    /** Error that is reported to the user without a stack trace. */
    private static final class DemoException extends RuntimeException {
        DemoException(String message) {
            super(message);
        }
    }

    private Demo(Path jar, int instances, int firstPort) throws IOException {
        this.jar = jar;
        this.roles = roles(instances);
        this.firstPort = firstPort;
        this.directory = Files.createTempDirectory("corrosion-demo");
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        this.secret = "random-key:" + Base64.getEncoder().encodeToString(random);
        this.peers = freeUdpPorts(roles.size()).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        try {
            Options options = Options.parse(args);
            Demo demo = new Demo(Build.currentJar(), options.instances(), options.port());
            Runtime.getRuntime().addShutdownHook(new Thread(demo::stop));
            demo.run();
        } catch (DemoException e) {
            System.err.println("demo: " + e.getMessage());
            System.exit(1);
        }
    }

    private static List<Role> roles(int instances) {
        List<Role> roles = new ArrayList<>();
        roles.add(new Role("gateway", "gateway", REGIONS.get(0)));
        for (String service : List.of("orders", "stock")) {
            for (int i = 0; i < instances; i++) {
                roles.add(new Role(service, service + "-" + (i + 1), REGIONS.get(i % REGIONS.size())));
            }
        }
        return List.copyOf(roles);
    }

    private void run() throws IOException, InterruptedException {
        checkPorts();
        System.out.println("Starting " + roles.size()
                + " processes: a gateway, and instances of the services orders and stock...");
        long begin = System.nanoTime();
        startNodes();
        awaitCluster(begin);
        System.out.printf("Cluster formed after %.1f s. Open in a browser:%n%n", seconds(begin));
        System.out.println("  the sample   " + nodes.get(0).url());
        System.out.println("  the console  " + nodes.get(0).url() + "/console.html");
        System.out.println(
                "\nChoose \"Make slow\" on the page of the sample, and watch the calls move to another instance.");
        System.out.println("To see how the cluster handles a crash, kill a process:");
        long pid = nodes.get(nodes.size() - 1).process().pid();
        System.out.println((WINDOWS ? "  taskkill /F /PID " : "  kill -9 ") + pid);
        System.out.println("\nTo add your own application to this cluster, start it with");
        if (WINDOWS) {
            printVariables("  $env:%s='%s'%n");
            System.out.println("in PowerShell, or in the command prompt with");
            printVariables("  set %s=%s%n");
        } else {
            printVariables("  export %s=%s%n");
        }
        System.out.println(
                "\nLogs and data are in " + directory + ". Press Ctrl-C to stop all processes and delete them.");
        watch();
    }

    private void printVariables(String format) {
        System.out.printf(format, "CORROSION_CLUSTER_BOOTSTRAP", peers.get(0));
        System.out.printf(format, "CORROSION_SECURITY_SECRET", secret);
        System.out.printf(format, "CORROSION_CLUSTER_HOST", "127.0.0.1");
    }

    private void checkPorts() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int i = 0; i < roles.size(); i++) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(loopback, firstPort + i));
            } catch (IOException e) {
                throw new DemoException("cannot use port " + (firstPort + i) + " (" + e.getMessage()
                        + "); choose another one with --port");
            }
        }
    }

    private void startNodes() throws IOException, InterruptedException {
        Path application = extract();
        for (int i = 0; i < roles.size(); i++) {
            nodes.add(startNode(application, i));
        }
    }

    /** Extracts the libraries from the jar, because classes load more slowly from nested jars. Returns the jar to run. */
    private Path extract() throws IOException, InterruptedException {
        Path destination = directory.resolve("application");
        Process process = java(
                        "-Djarmode=tools", "-jar", jar.toString(), "extract", "--destination", destination.toString())
                .inheritIO()
                .start();
        if (process.waitFor() != 0) {
            throw new DemoException("cannot extract " + jar + "; delete it, and run " + COMMAND + " again");
        }
        return destination.resolve(jar.getFileName());
    }

    private static ProcessBuilder java(String... arguments) {
        return new ProcessBuilder(
                Stream.concat(JAVA.stream(), Stream.of(arguments)).toList());
    }

    private Node startNode(Path application, int index) throws IOException {
        Role role = roles.get(index);
        Path home = Files.createDirectory(directory.resolve(role.name()));
        Path log = home.resolve("sample.log");
        String self = peers.get(index);
        // The first node has no seed nodes, so it begins the cluster without looking for an existing one.
        List<String> others =
                peers.stream().filter(peer -> index > 0 && !peer.equals(self)).toList();
        ProcessBuilder builder = java(
                        "-jar",
                        application.toString(),
                        "--server.address=127.0.0.1",
                        "--server.port=" + (firstPort + index),
                        "--spring.profiles.active=" + role.profile(),
                        "--corrosion.node.name=" + role.name(),
                        "--corrosion.node.region=" + role.region(),
                        "--corrosion.discovery.zone=" + role.region(),
                        "--corrosion.node.data-directory=" + home.resolve("data"),
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=" + self.substring(self.indexOf(':') + 1),
                        "--corrosion.cluster.bootstrap=" + String.join(",", others))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // Passed as an environment variable, because command-line arguments are visible to all users of this machine.
        builder.environment().put("CORROSION_SECURITY_SECRET", secret);
        return new Node(role, firstPort + index, builder.start(), log);
    }

    private static List<Integer> freeUdpPorts(int count) throws IOException {
        List<DatagramSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(DatagramSocket::getLocalPort).toList();
        } finally {
            sockets.forEach(DatagramSocket::close);
        }
    }

    /** Waits until each node sees all others, and reports the progress. */
    private void awaitCluster(long begin) throws InterruptedException {
        List<Node> waiting = new ArrayList<>(nodes);
        long reported = System.nanoTime();
        while (!waiting.isEmpty()) {
            Thread.sleep(POLL_MILLIS);
            for (Node node : List.copyOf(waiting)) {
                int others = aliveMembers(node);
                if (others >= roles.size() - 1) {
                    waiting.remove(node);
                    System.out.printf(
                            "  %-9s %s  (process %d)%n",
                            node.role().name(), node.url(), node.process().pid());
                } else if (!node.process().isAlive()) {
                    throw new DemoException(
                            node.role().name() + " exited during startup. Last lines of its log:\n" + tail(node));
                } else if (System.nanoTime() - begin > FORM_TIMEOUT.toNanos()) {
                    throw new DemoException(node.role().name() + " sees only " + Math.max(0, others) + " of "
                            + (roles.size() - 1) + " other nodes after " + FORM_TIMEOUT.toSeconds()
                            + " s. Last lines of its log:\n" + tail(node));
                }
            }
            if (waiting.size() == nodes.size() && seconds(reported) >= PROGRESS_SECONDS) {
                reported = System.nanoTime();
                System.out.printf("  still starting after %.0f s%n", seconds(begin));
            }
        }
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / (double) TimeUnit.SECONDS.toNanos(1);
    }

    /** Returns the number of other members that the node considers alive, or -1 if it does not respond yet. */
    private static int aliveMembers(Node node) {
        try {
            URLConnection connection = URI.create(node.url() + "/actuator/corrosion/members")
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(REQUEST_TIMEOUT_MILLIS);
            connection.setReadTimeout(REQUEST_TIMEOUT_MILLIS);
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8).split("\"ALIVE\"", -1).length - 1;
            }
        } catch (IOException e) {
            return -1;
        }
    }

    /** Waits until the user stops the demo or all processes have exited. */
    private void watch() throws InterruptedException {
        for (Node node : nodes) {
            node.process().onExit().thenRun(() -> print(node.role().name() + " has exited."));
        }
        for (Node node : nodes) {
            node.process().waitFor();
        }
        if (!stopping) {
            throw new DemoException("all processes have exited");
        }
    }

    private void print(String text) {
        if (!stopping) {
            System.out.println(text);
        }
    }

    private void stop() {
        stopping = true;
        nodes.forEach(node -> node.process().destroy());
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (Node node : nodes) {
            try {
                if (!node.process().waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    node.process().destroyForcibly().waitFor();
                }
            } catch (InterruptedException e) {
                node.process().destroyForcibly();
            }
        }
        delete();
    }

    private void delete() {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            System.err.println("demo: cannot delete " + directory + ": " + e.getMessage());
        }
    }

    private static String tail(Node node) {
        try {
            List<String> lines = Files.readAllLines(node.log());
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "(" + e.getMessage() + ")";
        }
    }

    private record Options(int instances, int port) {

        private static final String USAGE = """
                usage: %s [--instances N] [--port P]
                  --instances N  number of instances of each service, 1 to 9 (default 2)
                  --port P       HTTP port of the gateway (default 8080); the other processes use the following ports
                """.formatted(COMMAND);

        static Options parse(String[] args) {
            String instances = "2";
            String port = "8080";
            Iterator<String> rest = List.of(args).iterator();
            while (rest.hasNext()) {
                String[] option = rest.next().split("=", 2);
                switch (option[0]) {
                    case "--instances" -> instances = value(option, rest);
                    case "--port" -> port = value(option, rest);
                    case "-h", "--help" -> {
                        System.out.print(USAGE);
                        System.exit(0);
                    }
                    default -> {
                        System.err.print(USAGE);
                        throw new DemoException("unknown option '" + String.join("=", option) + "'");
                    }
                }
            }
            return new Options(number("--instances", instances, 9), number("--port", port, 65500));
        }

        private static String value(String[] option, Iterator<String> rest) {
            if (option.length == 1 && !rest.hasNext()) {
                throw new DemoException(option[0] + " requires a number");
            }
            return option.length == 2 ? option[1] : rest.next();
        }

        private static int number(String name, String value, int highest) {
            int number = value.matches("[0-9]{1,5}") ? Integer.parseInt(value) : 0;
            if (number < 1 || number > highest) {
                throw new DemoException(name + " must be a number from 1 to " + highest + ", not '" + value + "'");
            }
            return number;
        }
    }

    /** Builds the sample if its jar is missing, or older than a source. */
    private static final class Build {

        private static final Path JAR = Path.of("sample-app/target/sample-app.jar");

        /** Has the time of the build. The executable jar has a fixed date, since builds are reproducible. */
        private static final Path PLAIN_JAR = Path.of("sample-app/target/plain/sample-app.jar");

        private static final int DEPTH_OF_MODULES = 2;

        static Path currentJar() throws IOException, InterruptedException {
            if (!Files.exists(JAR) || !Files.exists(PLAIN_JAR) || hasChanged(new File("."), DEPTH_OF_MODULES)) {
                run();
            }
            return JAR;
        }

        private static boolean hasChanged(File folder, int depth) {
            return isNewer(new File(folder, "pom.xml"))
                    || isNewer(new File(folder, "src/main"))
                    || (depth > 0 && children(folder).anyMatch(child -> hasChanged(child, depth - 1)));
        }

        private static boolean isNewer(File source) {
            return source.isDirectory()
                    ? children(source).anyMatch(Build::isNewer)
                    : source.lastModified() > PLAIN_JAR.toFile().lastModified();
        }

        private static Stream<File> children(File folder) {
            return Stream.ofNullable(folder.listFiles((parent, name) -> !name.startsWith(".")))
                    .flatMap(Stream::of);
        }

        private static void run() throws IOException, InterruptedException {
            System.out.println("Building the sample and its modules (the first build downloads dependencies)...");
            Files.deleteIfExists(JAR);
            Files.deleteIfExists(PLAIN_JAR);
            List<String> command = new ArrayList<>(WINDOWS ? List.of("cmd", "/c", ".\\mvnw.cmd") : List.of("./mvnw"));
            command.addAll(List.of("-B", "-pl", "sample-app", "-am", "-DskipTests", "-Dflatten.skip", "package"));
            Process maven = new ProcessBuilder(command).redirectErrorStream(true).start();
            maven.getOutputStream().close(); // PowerShell, which the wrapper runs, may wait for the end of its input
            maven.inputReader().lines().forEach(Build::report);
            if (maven.waitFor() != 0 || !Files.exists(JAR)) {
                throw new DemoException("the build failed; see the output above");
            }
        }

        /** Prints a line for each module, and all warnings and errors. */
        private static void report(String line) {
            if (line.startsWith("[INFO] Building Corrosion")) {
                System.out.println(line.replace("[INFO] Building ", "  ").replaceFirst(" [0-9].*", ""));
            } else if (!line.startsWith("[INFO]")) {
                System.out.println(line);
            }
        }
    }
}
