package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what a write costs when each of many users has a live query, and the write concerns one or two of them. */
@Command(name = "users", description = """
        Measures nine live queries of a chat, each in a new process, in which every user subscribes with their own parameter.
        """, footer = """
        Of five writes, two insert a message, one edits one, one moves one to another room, and one deletes one.
        cpu: of the whole process, including the write itself.
        p50, p99: time from the call of write() until the user has the new or changed message. Deletes are not timed.
        The benchmark fails if a result differs from a new run of its query at the end.
        """)
public final class UsersBenchmark extends Benchmark {

    /** Without a dead ratio of 0, a full collection leaves garbage that would count as used heap. */
    static final String JVM = "-Xms1g -Xmx1g -XX:+UseSerialGC -XX:MarkSweepDeadRatio=0 -XX:TieredStopAtLevel=1";

    static final Duration PATIENCE = Duration.ofMinutes(10);

    @Option(names = "--users", paramLabel = "1..20000", description = "users, each with a room of 40 messages")
    private int users = 1000;

    @Option(names = "--only", description = "some of the queries")
    private String only = all(UserQuery.values());

    @Option(names = "--rate", paramLabel = "1..10000", description = "writes a second")
    private int rate = 50;

    @Option(
            names = "--seconds",
            paramLabel = "1..300",
            description = "duration for each query, after a warm-up of half that time")
    private int seconds = 8;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = JVM;

    @Override
    public void run() throws IOException {
        List<UserQuery> queries = choices("--only", only, UserQuery.values());
        report.environmentAndLoad();
        Map<UserQuery, Writes> results = new EnumMap<>(UserQuery.class);
        try (ProcessGroup group = new ProcessGroup("users", words(jvm), PATIENCE)) {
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
