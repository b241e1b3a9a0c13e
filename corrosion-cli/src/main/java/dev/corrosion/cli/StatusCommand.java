package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.CorrosionClient;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code corrosion status}. */
@Command(
        name = "status",
        description = "Says what is wrong with the node and what to do, or that all is well.",
        footer = "The exit code is 3 if a node has a problem or does not answer.")
final class StatusCommand extends AgentCommand {

    private static final List<String> COLUMNS = List.of("node", "address", "status", "details");
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final String UNHEALTHY_SERVICES = """
            SELECT namespace || '/' || service AS name, count(*) OVER () AS total FROM service_instances
            GROUP BY namespace, service HAVING NOT max(callable AND standing <> 'OUT' AND status = 'UP')
            ORDER BY name LIMIT 10""";

    @Option(
            names = "--all",
            description =
                    "Ask the agents of all members, at their address and the port of this agent, with the same token.")
    private boolean all;

    StatusCommand() {
        agent.forDiagnostics();
    }

    @Override
    int run(CorrosionClient client) {
        NodeStatus status = client.status();
        return all ? runAll(client, status) : runOne(client, status);
    }

    private int runOne(CorrosionClient client, NodeStatus status) {
        if (output.isForPeople()) {
            describe(status, warnings(client, status));
        } else {
            output.print(COLUMNS, List.of(row(status, warnings(client, status))));
        }
        return status.problems().isEmpty() ? SUCCESS : CorrosionCommand.PROBLEM;
    }

    private void describe(NodeStatus status, List<String> warnings) {
        long alive = status.members().stream().filter(Member::isPresent).count();
        String lost = status.members().stream()
                .filter(member -> member.state() == Member.State.DOWN)
                .map(member -> member.name() + " at " + Durations.address(member.address()))
                .collect(Collectors.joining(", "));
        print("node", status.name() + " (" + status.actorId() + ") at " + Durations.address(status.address()));
        print(
                "running",
                "for " + Durations.text(Duration.between(status.startedAt(), Instant.now())) + ", version "
                        + status.software());
        print("cluster", (alive + 1) + (alive == 0 ? " node" : " nodes") + (lost.isEmpty() ? "" : "; down: " + lost));
        print(
                "data",
                status.tables().size() + " tables, " + Durations.bytes(status.databaseBytes())
                        + (status.missingVersions() == 0
                                ? ", up to date"
                                : ", " + status.missingVersions() + " versions are missing"));
        status.problems().forEach(problem -> print("PROBLEM", problem));
        warnings.forEach(warning -> print("warning", warning));
        output.out()
                .println(
                        !status.problems().isEmpty()
                                ? "The node needs attention."
                                : warnings.isEmpty() ? "All is well." : "The node works; see the warnings.");
    }

    /** Returns the node's own warnings, and what it sees of the cluster. Neither changes the exit code. */
    private static List<String> warnings(CorrosionClient client, NodeStatus status) {
        List<String> warnings = new ArrayList<>(status.warnings());
        long down = status.members().stream()
                .filter(member -> member.state() == Member.State.DOWN)
                .count();
        if (down > 0) {
            warnings.add((down == 1 ? "1 member is" : down + " members are") + " down; see 'corrosion members'");
        }
        if (status.missingVersions() > 0) {
            warnings.add("the node has not received all changes yet, so its answers may be out of date");
        }
        if (status.unavailable().isEmpty() && status.tables().contains("services")) {
            try {
                warnings.addAll(serviceWarnings(client));
            } catch (CorrosionException e) {
                warnings.add("the services could not be checked: " + e.getMessage());
            }
        }
        return warnings;
    }

    private static List<String> serviceWarnings(CorrosionClient client) {
        // A node that only keeps the catalogue for others has its tables, but not its views.
        if (client.query(Statement.of("SELECT 1 FROM sqlite_schema WHERE name = 'service_instances'"))
                .isEmpty()) {
            return List.of();
        }
        List<Row> services = client.query(Statement.of(UNHEALTHY_SERVICES));
        if (services.isEmpty()) {
            return List.of();
        }
        String names =
                services.stream().map(row -> String.valueOf(row.get("name"))).collect(Collectors.joining(", "));
        return List.of("services with no healthy instance: " + names + " ("
                + services.get(0).get("total") + " in all); see 'corrosion services'");
    }

    private void print(String what, String text) {
        output.out().println(String.format(Locale.ROOT, "%-9s", what) + Terminal.printable(text));
    }

    private int runAll(CorrosionClient client, NodeStatus status) {
        List<Row> rows = new ArrayList<>(List.of(row(status, warnings(client, status))));
        URI agent = client.connection().agent().orElseThrow();
        boolean well = status.problems().isEmpty();
        for (Member member : status.members()) {
            if (member.state() != Member.State.LEFT) {
                String address = agent.getScheme() + "://"
                        + Durations.address(
                                new InetSocketAddress(member.address().getAddress(), agent.getPort()));
                Row row = ask(member, address);
                rows.add(row);
                well &= !String.valueOf(row.get("status")).equals("PROBLEM")
                        && !String.valueOf(row.get("status")).equals("NO ANSWER");
            }
        }
        output.print(COLUMNS, rows);
        return well ? SUCCESS : CorrosionCommand.PROBLEM;
    }

    private Row ask(Member member, String address) {
        try (CorrosionClient other = agent.connect(List.of(address), TIMEOUT)) {
            NodeStatus status = other.status();
            return status.actorId().equals(member.id())
                    ? row(status, warnings(other, status))
                    : noAnswer(member, "another node, " + status.name() + ", answers at " + address);
        } catch (CorrosionException e) {
            return noAnswer(member, String.valueOf(e.getMessage()));
        }
    }

    private static Row noAnswer(Member member, String reason) {
        return Row.of(
                COLUMNS,
                member.name(),
                Durations.address(member.address()),
                "NO ANSWER",
                "member is " + member.state() + "; " + reason);
    }

    private static Row row(NodeStatus status, List<String> warnings) {
        List<String> details = new ArrayList<>(status.problems());
        details.addAll(warnings);
        String summary = !status.problems().isEmpty() ? "PROBLEM" : warnings.isEmpty() ? "ok" : "warning";
        return Row.of(COLUMNS, status.name(), Durations.address(status.address()), summary, String.join("; ", details));
    }
}
