package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.cli.config.ConfigCommand;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.client.diagnosis.Finding;
import dev.corrosion.client.diagnosis.Finding.Subject;
import dev.corrosion.delivery.FinishedJob;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.DatabaseNames;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code corrosion status}. */
@Command(
        name = "status",
        description =
                "Says what is wrong with the node and what to do, or that all is well. Covers all its databases, unless one is selected.",
        footer =
                "The exit code is 3 if a node has a problem of its own, lacks the data of its cluster or does not answer.")
final class StatusCommand extends AgentCommand {

    private static final List<String> COLUMNS = List.of("node", "address", "status", "details");
    private static final int SHOWN_JOBS = 20;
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

    /**
     * What is known about a node.
     *
     * @param databases a line for each named database that it holds
     * @param jobs a line for each run of a one-time job, the latest first
     */
    private record Report(
            NodeStatus status, SyncState state, List<String> databases, List<String> jobs, List<Finding> findings) {
        /** Troubles of other members and of services do not change the exit code. */
        boolean works() {
            return findings.stream().noneMatch(finding -> finding.problem() && finding.subject() == Subject.NODE);
        }
    }

    private int runOne(CorrosionClient client, NodeStatus status) {
        Report report = report(client, status);
        if (output.isForPeople()) {
            describe(report, client);
        } else {
            List<String> columns =
                    Stream.concat(COLUMNS.stream(), Stream.of("jobs")).toList();
            Object[] values = Stream.concat(row(report).values().stream(), Stream.of(String.join("; ", report.jobs())))
                    .toArray();
            output.print(columns, List.of(Row.of(columns, values)));
        }
        return report.works() ? SUCCESS : CorrosionCommand.PROBLEM;
    }

    private Report report(CorrosionClient client, NodeStatus status) {
        List<Finding> findings = findings(client, status);
        List<String> databases = new ArrayList<>();
        List<String> runs = new ArrayList<>();
        List<FinishedJob> jobs = new ArrayList<>(jobs(client, status, runs));
        List<String> address = List.of(client.connection().agent().orElseThrow().toString());
        for (String name : held(client, status)) {
            String prefix = "database " + name + ": ";
            try (CorrosionClient named = agent.connect(address, name, TIMEOUT)) {
                NodeStatus its = named.status();
                databases.add(name + ": " + nodes(its) + "; " + data(its, named.syncState()));
                jobs.addAll(jobs(named, its, runs));
                Diagnosis.current(named).findings(its).stream()
                        .map(found -> new Finding(found.subject(), found.problem(), prefix + found.text(), null))
                        .forEach(findings::add);
            } catch (CorrosionException e) {
                // The entry of a database stays for a while when the node has stopped holding it.
                if (!String.valueOf(e.getMessage()).contains(DatabaseNames.NOT_HELD)) {
                    findings.add(new Finding(Subject.NODE, true, prefix + e.getMessage(), null));
                }
            }
        }
        findings.sort(Comparator.comparing(finding -> !finding.problem()));
        jobs.stream()
                .distinct() // a move of tables copies the records
                .sorted(Comparator.comparing(FinishedJob::at).reversed())
                .map(StatusCommand::describe)
                .forEach(runs::add);
        return new Report(status, client.syncState(), databases, runs, findings);
    }

    /** A token that may not read the records, or a damaged table, must not hide the rest of the status. */
    private static List<FinishedJob> jobs(CorrosionClient client, NodeStatus status, List<String> failures) {
        try {
            return FinishedJob.list(client, status);
        } catch (CorrosionException e) {
            failures.add("the runs cannot be listed: " + e.getMessage());
            return List.of();
        }
    }

    private static String describe(FinishedJob job) {
        return job.name() + (job.application() == null ? "" : " of " + job.application()) + " ran at "
                + job.at().truncatedTo(ChronoUnit.SECONDS)
                + (job.node() == null ? "" : " on " + job.node() + " (" + job.address() + ")");
    }

    private List<String> held(CorrosionClient client, NodeStatus status) {
        if (agent.database() != null || !status.tables().contains(DatabaseNames.HOLDERS)) {
            return List.of();
        }
        String select = "SELECT DISTINCT name FROM " + DatabaseNames.HOLDERS + " WHERE node = ? ORDER BY name";
        return client.query(Statement.of(select, status.actorId().toString())).stream()
                .map(row -> String.valueOf(row.get(0)))
                .filter(DatabaseNames::isValid)
                .toList();
    }

    private static List<Finding> findings(CorrosionClient client, NodeStatus status) {
        List<Finding> findings = new ArrayList<>(Diagnosis.current(client).findings(status));
        if (Diagnosis.problems(status).isEmpty() && status.tables().contains("config")) {
            findings.addAll(ConfigCommand.findings(client));
        }
        return findings;
    }

    private void describe(Report report, CorrosionClient client) {
        NodeStatus status = report.status();
        print("node", status.name() + " (" + status.actorId() + ") at " + AddressText.of(status.address()));
        print(
                "running",
                "for " + Durations.text(Duration.between(status.startedAt(), Instant.now())) + ", version "
                        + status.software());
        print("cluster", nodes(status));
        if (status.members().isEmpty()) {
            client.connection()
                    .agent()
                    .ifPresent(url -> print(
                            "note",
                            "Applications see this data only if they set corrosion.agent=" + url
                                    + " or join this cluster. Without settings, they run nodes of their own."));
        }
        print("data", data(status, report.state()));
        report.databases().forEach(database -> print("database", database));
        report.jobs().stream().limit(SHOWN_JOBS).forEach(job -> print("job", job));
        if (report.jobs().size() > SHOWN_JOBS) {
            print("job", (report.jobs().size() - SHOWN_JOBS) + " earlier ones, which --json lists");
        }
        report.findings().forEach(finding -> print(finding.problem() ? "PROBLEM" : "warning", finding.text()));
        output.out().println(verdict(report));
    }

    private static String nodes(NodeStatus status) {
        long alive = status.members().stream().filter(Member::isPresent).count();
        long down = status.members().stream()
                .filter(member -> member.state() == Member.State.DOWN)
                .count();
        return (alive + 1) + (alive == 0 ? " node" : " nodes") + (down == 0 ? "" : "; down: " + down);
    }

    private static String data(NodeStatus status, SyncState state) {
        return status.tables().size() + " tables, " + Durations.bytes(status.databaseBytes()) + ", " + state.phase()
                + " (" + freshness(status, state) + ")";
    }

    private static String freshness(NodeStatus status, SyncState state) {
        if (state.unavailable().isPresent()) {
            return "not synchronized yet";
        } else if (status.missingVersions() > status.lostVersions()) {
            return (status.missingVersions() - status.lostVersions()) + " versions are missing";
        } else if (state.phase() == SyncState.Phase.STANDALONE) {
            return "not compared with another node, since it is the only one";
        }
        String lost = status.lostVersions() == 0
                ? ""
                : ", without " + status.lostVersions() + " versions of nodes that are gone";
        return state.isCurrent() ? "up to date" + lost : "may be out of date: " + state.reason();
    }

    private static String verdict(Report report) {
        if (!report.works()) {
            return report.status().problems().isEmpty()
                            && report.status().unavailable().isPresent()
                    ? "The node does not serve its clients yet."
                    : "The node needs attention.";
        }
        if (report.findings().stream().anyMatch(Finding::problem)) {
            return "The node works, but not all services do; see 'corrosion services'.";
        }
        if (!report.findings().isEmpty()) {
            return "The node works; see the warnings.";
        }
        return report.state().isCurrent() ? "All is well." : "The node works, but its data may be out of date.";
    }

    private void print(String what, String text) {
        output.out().println(String.format(Locale.ROOT, "%-9s", what) + Terminal.printable(text));
    }

    private int runAll(CorrosionClient client, NodeStatus status) {
        Report own = report(client, status);
        List<Row> rows = new ArrayList<>(List.of(row(own)));
        URI agent = client.connection().agent().orElseThrow();
        boolean well = own.works();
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
                    ? row(report(other, status))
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

    private static Row row(Report report) {
        NodeStatus status = report.status();
        List<String> details = report.findings().stream().map(Finding::text).toList();
        String summary = !report.works() ? "PROBLEM" : details.isEmpty() ? "ok" : "warning";
        return Row.of(COLUMNS, status.name(), AddressText.of(status.address()), summary, String.join("; ", details));
    }
}
