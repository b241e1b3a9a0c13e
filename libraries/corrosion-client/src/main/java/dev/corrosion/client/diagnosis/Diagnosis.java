package dev.corrosion.client.diagnosis;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.client.diagnosis.Finding.Subject;
import dev.corrosion.internal.access.Caller;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What is wrong with a node and with what it sees of its cluster, problems first. Only reads. Thread-safe. */
public final class Diagnosis {

    /** Maximum number of services, and of members, that are named. */
    static final int MAX_NAMES = 10;

    /** Well below the second after which probes usually give up. */
    private static final Duration HEALTH_PATIENCE = Duration.ofMillis(200);

    private final Supplier<List<Finding>> services;
    private final Supplier<List<Finding>> config;

    private Diagnosis(Corrosion corrosion, UnaryOperator<Supplier<List<Finding>>> reading) {
        this.services = reading.apply(new ServiceFindings(corrosion));
        this.config = reading.apply(new ConfigFindings(corrosion));
    }

    /** Returns a diagnosis that reads the catalogue each time. */
    public static Diagnosis current(Corrosion corrosion) {
        return new Diagnosis(corrosion, UnaryOperator.identity());
    }

    /** Returns a diagnosis that reads the catalogue once in {@code interval} at most, and waits for it for {@code patience}. */
    public static Diagnosis recent(Corrosion corrosion, Duration interval, Duration patience) {
        return new Diagnosis(corrosion, source -> new RecentFindings(source, interval, patience, System::nanoTime));
    }

    /** Returns a diagnosis that a large catalogue or busy readers do not delay. */
    public static Diagnosis forHealth(Corrosion corrosion) {
        return recent(corrosion, Duration.ofSeconds(5), HEALTH_PATIENCE);
    }

    /**
     * Returns the findings of an agent, which may not answer and which many applications ask. An application that uses only discovery
     * needs no token, so it is no finding that it may not read more.
     */
    public static Supplier<List<Finding>> forHealthOfAgent(Corrosion client) {
        return new RecentFindings(
                () -> current(client).findings(client.status()).stream()
                        .filter(finding -> !Caller.refusesOtherUser(finding.text()))
                        .toList(),
                Duration.ofSeconds(30),
                HEALTH_PATIENCE,
                System::nanoTime);
    }

    /** Returns why the node itself does not serve its clients; empty if it does. */
    public static List<String> problems(NodeStatus status) {
        List<String> problems = new ArrayList<>(status.problems());
        status.unavailable().filter(reason -> !problems.contains(reason)).ifPresent(problems::add);
        return problems;
    }

    /** Returns no findings if all is well. A node that lacks the data of its cluster says nothing about services. */
    public List<Finding> findings(NodeStatus status) {
        return findings(status, UnaryOperator.identity());
    }

    /** Returns the findings for a client that may not read the configuration. The reason of a rejection can quote a value. */
    public List<Finding> findingsWithoutConfigValues(NodeStatus status) {
        Finding hint = Finding.warning(
                Subject.NODE,
                "A change of the configuration may have been rejected. Run 'corrosion status' as the node's user for the details.");
        return findings(status, rejection -> hint);
    }

    private List<Finding> findings(NodeStatus status, UnaryOperator<Finding> ofConfig) {
        List<Finding> all = new ArrayList<>();
        List<String> problems = problems(status);
        problems.forEach(text -> all.add(new Finding(Subject.NODE, true, text, null)));
        status.warnings().stream()
                .filter(text -> !problems.contains(text))
                .forEach(text -> all.add(Finding.warning(Subject.NODE, text)));
        membersDown(status).ifPresent(all::add);
        if (status.unavailable().isEmpty()) {
            if (status.missingVersions() > status.lostVersions()) {
                all.add(Finding.warning(
                        Subject.NODE, "The node has not received all changes yet, so its answers may be out of date."));
            }
            if (status.tables().contains("services")) {
                all.addAll(services.get());
            }
            if (status.tables().contains(ConfigFindings.TABLE)) {
                config.get().stream()
                        .map(ofConfig)
                        .filter(finding -> !all.contains(finding))
                        .forEach(all::add);
            }
        }
        all.sort(Comparator.comparing(finding -> !finding.problem()));
        return all;
    }

    /** Leaves out members that were replaced at their address, as by a node with an empty data directory. */
    private static Optional<Finding> membersDown(NodeStatus status) {
        Set<InetSocketAddress> running = new HashSet<>(Set.of(status.address()));
        status.members().stream().filter(Member::isPresent).forEach(member -> running.add(member.address()));
        List<String> down = status.members().stream()
                .filter(member -> member.state() == Member.State.DOWN && !running.contains(member.address()))
                .map(member -> member.name() + " (" + member.address().getHostString() + ", port "
                        + member.address().getPort() + ")")
                .sorted()
                .toList();
        if (down.isEmpty()) {
            return Optional.empty();
        }
        String names = down.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (down.size() > MAX_NAMES ? " and others" : "");
        return Optional.of(Finding.warning(
                Subject.MEMBERS,
                (down.size() == 1 ? "Node " + names + " is down" : down.size() + " nodes are down: " + names)
                        + ". Look at the process and its log, and at the network in between."
                        + " A node that was removed on purpose disappears from the list by itself."));
    }
}
