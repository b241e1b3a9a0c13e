package dev.corrosion.benchmarks.clients;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;

/**
 * Options of the benchmark of an agent.
 *
 * @param agent address of the agent
 * @param process ID of its process, whose memory is measured
 * @param clients number of clients
 * @param seconds duration of the measurement
 */
public record ClientsOptions(String agent, long process, int clients, int seconds) {

    public static final String HELP = """
            clients: measures an agent whose clients each register an instance and watch one service, which changes every second.

              --agent URL      HTTP API of a running agent (default http://127.0.0.1:8788)
              --process ID     process of the agent
              --clients N      number of clients (default 1000)
              --seconds N      duration (default 60)

            write-to-event: time from the call of write() until a client has received the event, over all clients.
            memory: growth of the agent's resident memory per client.
            """;

    public static ClientsOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new ClientsOptions(
                        given.value("--agent", "http://127.0.0.1:8788", text -> text),
                        given.longNumber("--process", 0),
                        given.number("--clients", 1000, 1, 20_000),
                        given.number("--seconds", 60, 1, 86_400)));
    }
}
