package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Measures what a write costs when each of many users has a live query, and the write concerns one or two of them. */
public final class UsersBenchmark {

    public static final String HELP = """
            users: measures nine live queries of a chat, each in a new process, in which every user subscribes with their own parameter.

              --users N        number of users, each with a room of 40 messages (default 1000)
              --only NAMES     some of: plain authors latest badge inbox either allowed rooms view
              --rate N         writes a second (default 50)
              --seconds N      duration for each query, after a warm-up of half that time (default 8)
              --jvm OPTIONS    options of the processes (default: a heap of 1 GiB, the serial collector, C1 only)

            Of five writes, two insert a message, one edits one, one moves one to another room, and one deletes one.
            cpu: of the whole process, including the write itself.
            p50, p99: time from the call of write() until the user has the new or changed message. Deletes are not timed.
            The benchmark fails if a result differs from a new run of its query at the end.
            """;

    /** Without a dead ratio of 0, a full collection leaves garbage that would count as used heap. */
    static final List<String> JVM =
            List.of("-Xms1g", "-Xmx1g", "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-XX:TieredStopAtLevel=1");

    static final Duration PATIENCE = Duration.ofMinutes(10);

    private final int users;
    private final List<UserQuery> queries;
    private final int rate;
    private final int seconds;
    private final List<String> jvm;
    private final Report report;

    public UsersBenchmark(Arguments given, Report report) {
        this.users = given.number("--users", 1000, 1, 20_000);
        this.queries = given.choices("--only", List.of(UserQuery.values()));
        this.rate = given.number("--rate", 50, 1, 10_000);
        this.seconds = given.number("--seconds", 8, 1, 300);
        this.jvm = given.words("--jvm", JVM);
        this.report = report;
    }

    public void run() throws IOException {
        report.environment();
        report.load();
        Map<UserQuery, Writes> results = new EnumMap<>(UserQuery.class);
        try (ProcessGroup group = new ProcessGroup("users", jvm, PATIENCE)) {
            open(group); // fills the database, which all later processes use
            close(group);
            for (UserQuery query : queries) {
                open(group);
                results.put(query, measure(group, query));
                close(group);
            }
        }
        Writes plain = results.remove(UserQuery.PLAIN);
        if (plain != null) {
            results.forEach((query, writes) -> {
                judge(query + " cpu / plain", writes.cpu() / plain.cpu(), 2);
                judge(query + " p99 / plain", writes.p99() / plain.p99(), 3);
            });
        }
    }

    private void open(ProcessGroup group) throws IOException {
        group.startNode(0, UsersNode.COMMAND);
        group.ask(0, "open " + users);
    }

    private static void close(ProcessGroup group) {
        group.ask(0, "close");
        group.node(0).close();
    }

    private Writes measure(ProcessGroup group, UserQuery query) {
        long heap = Long.parseLong(group.ask(0, "heap"));
        long start = System.nanoTime();
        group.ask(0, "subscribe " + query.name());
        report.elapsed(query + ".subscribe", start);
        report.line(
                query + ".heap", "%.1f kB for each user", (Long.parseLong(group.ask(0, "heap")) - heap) / 1e3 / users);
        Writes writes = Writes.measure(group, 0, 0, rate, seconds);
        writes.print(query.toString(), report);
        report.line(query + ".verified", "%s results", group.ask(0, "verify " + query.name()));
        return writes;
    }

    private void judge(String name, double ratio, int bound) {
        report.line(name, "%s", Target.atMost(name, bound, "%.2f").judge(ratio));
    }
}
