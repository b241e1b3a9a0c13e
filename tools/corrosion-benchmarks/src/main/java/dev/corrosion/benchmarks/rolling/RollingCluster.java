package dev.corrosion.benchmarks.rolling;

import dev.corrosion.benchmarks.support.NodeProcess;
import dev.corrosion.benchmarks.support.ProcessGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Server processes and a client process. Closing the cluster ends them. */
final class RollingCluster extends ProcessGroup {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** HTTP port and instance ID of a server. */
    private record Place(int port, String instance) {}

    private final List<NodeProcess> servers = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();
    private @Nullable NodeProcess caller;
    private String bootstrap = "";

    RollingCluster(List<String> jvm) throws IOException {
        super("corrosion-rolling-benchmark", jvm, PATIENCE);
    }

    /** Starts the processes and waits until the client knows all servers. */
    void connect(int count) throws IOException {
        caller = process("caller", 0, RollingCaller.COMMAND);
        bootstrap = ask("open " + secret());
        for (int i = 0; i < count; i++) {
            servers.add(process("server-" + i, i, RollingServer.COMMAND));
            places.add(openServer(i, 0));
        }
        ask("await-instances " + count);
    }

    private NodeProcess process(String name, int index, String command) throws IOException {
        NodeProcess process = start(name, index, command);
        process.requireSameClock(PATIENCE);
        return process;
    }

    private Place openServer(int server, int port) {
        String[] answer = servers.get(server)
                .ask(String.join(" ", "open", "" + server, secret(), bootstrap, "" + port), PATIENCE)
                .split(" ", 3);
        return new Place(Integer.parseInt(answer[1]), answer[2]);
    }

    /** Sends a request to the client process. */
    String ask(String question) {
        return Objects.requireNonNull(caller).ask(question, PATIENCE);
    }

    String instance(int server) {
        return places.get(server).instance();
    }

    NodeProcess server(int server) {
        return servers.get(server);
    }

    /** Waits until a stopped server has ended, and restarts it with the same port and directory. */
    void restart(int server) throws IOException {
        servers.get(server).awaitEnd(PATIENCE);
        servers.set(server, process("server-" + server, server, RollingServer.COMMAND));
        places.set(server, openServer(server, places.get(server).port()));
    }
}
