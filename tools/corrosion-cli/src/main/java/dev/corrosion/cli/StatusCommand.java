package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.cli.config.ConfigCommand;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.client.diagnosis.Finding;
import dev.corrosion.internal.AddressText;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code corrosion status}. */
@Command(
        name = "status",
        description = "Says what is wrong with the node and what to do, or that all is well.",
        footer =
                "The exit code is 3 if a node has a problem of its own, lacks the data of its cluster or does not answer.")
final class StatusCommand extends AgentCommand {

    private static final List<String> COLUMNS = List.of("node", "address", "status", "details");
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Option(
            names = "--all",
            description =
                    "Ask the agents of all members, at their address and the port of this agent, with the same token.")
    private boolean all;

    StatusCommand() {
        agent.forDiagnostics();
    }

    @Override
    protected int run(CorrosionClient client) {
        NodeStatus status = client.status();
        return all ? runAll(client, status) : runOne(client, status);
    }

    private int runOne(CorrosionClient client, NodeStatus status) {
        if (output.isForPeople()) {
            describe(status, findings(client, status));
        } else {
            output.print(COLUMNS, List.of(row(client, status)));
        }
        return works(status) ? SUCCESS : CorrosionCommand.PROBLEM;
    }

    private static List<Finding> findings(CorrosionClient client, NodeStatus status) {
        List<Finding> findings = new ArrayList<>(Diagnosis.current(client).findings(status));
        if (works(status) && status.tables().contains("config")) {
            findings.addAll(ConfigCommand.findings(client));
        }
        return findings;
    }

    /** Troubles of other members and of services do not change the exit code. */
    private static boolean works(NodeStatus status) {
        return Diagnosis.problems(status).isEmpty();
    }

    private void describe(NodeStatus status, List<Finding> findings) {
        long alive = status.members().stream().filter(Member::isPresent).count();
        long down = status.members().stream()
                .filter(member -> member.state() == Member.State.DOWN)
                .count();
        print("node", status.name() + " (" + status.actorId() + ") at " + AddressText.of(status.address()));
        print(
                "running",
                "for " + Durations.text(Duration.between(status.startedAt(), Instant.now())) + ", version "
                        + status.software());
        print("cluster", (alive + 1) + (alive == 0 ? " node" : " nodes") + (down == 0 ? "" : "; down: " + down));
        print(
                "data",
                status.tables().size() + " tables, " + Durations.bytes(status.databaseBytes()) + ", "
                        + freshness(status));
        findings.forEach(finding -> print(finding.problem() ? "PROBLEM" : "warning", finding.text()));
        output.out().println(verdict(status, findings));
    }

    private static String freshness(NodeStatus status) {
        if (status.unavailable().isPresent()) {
            return "not synchronized yet";
        }
        if (status.missingVersions() == 0 && !status.activity().sync().synced()) {
            return "not compared with another node";
        }
        return status.missingVersions() == 0 ? "up to date" : status.missingVersions() + " versions are missing";
    }

    private static String verdict(NodeStatus status, List<Finding> findings) {
        if (!works(status)) {
            return status.problems().isEmpty()
                    ? "The node does not serve its clients yet."
                    : "The node needs attention.";
        }
        if (findings.stream().anyMatch(Finding::problem)) {
            return "The node works, but not all services do; see 'corrosion services'.";
        }
        return findings.isEmpty() ? "All is well." : "The node works; see the warnings.";
    }

    private void print(String what, String text) {
        output.out().println(String.format(Locale.ROOT, "%-9s", what) + Terminal.printable(text));
    }

    private int runAll(CorrosionClient client, NodeStatus status) {
        List<Row> rows = new ArrayList<>(List.of(row(client, status)));
        URI agent = client.connection().agent().orElseThrow();
        boolean well = works(status);
        for (Member member : status.members()) {
            if (member.state() != Member.State.LEFT) {
                String address = agent.getScheme() + "://"
                        + AddressText.of(new InetSocketAddress(member.address().getAddress(), agent.getPort()));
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
                    ? row(other, status)
                    : noAnswer(member, "another node, " + status.name() + ", answers at " + address);
        } catch (CorrosionException e) {
            return noAnswer(member, String.valueOf(e.getMessage()));
        }
    }

    private static Row noAnswer(Member member, String reason) {
        return Row.of(
                COLUMNS,
                member.name(),
                AddressText.of(member.address()),
                "NO ANSWER",
                "member is " + member.state() + "; " + reason);
    }

    private static Row row(CorrosionClient client, NodeStatus status) {
        List<String> details =
                findings(client, status).stream().map(Finding::text).toList();
        String summary = !works(status) ? "PROBLEM" : details.isEmpty() ? "ok" : "warning";
        return Row.of(COLUMNS, status.name(), AddressText.of(status.address()), summary, String.join("; ", details));
    }
}
