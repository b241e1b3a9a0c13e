package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.benchmarks.interfaces.Databases.Interface;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Times operations through each interface and with each size of database. All take short turns, so that a change in the speed of the
 * machine affects them alike.
 */
@Command(name = "interfaces", description = """
        Times six operations through each interface of a node without peers, beside plain sqlite-jdbc that also flushes each commit.
        """, footer = """
        read: a row by its key. page: 100 rows from a key. write: an UPDATE of a row. batch: 100 of them in a transaction.
        subscribe: the first result of a new live query of 20 rows. update: from the start of a write until such a query has it.
        sqlite, jdbc and jpa have no live queries, and run the query instead. The servers and their clients share this process.
        Each line has the median time, its ratio to sqlite, and the CPU time of all threads but the JVM's own.
        """)
public final class InterfacesBenchmark extends Benchmark {

    /** The last leaves queries behind, which the node keeps up to date for a while. */
    private enum Operation {
        READ,
        PAGE,
        WRITE,
        BATCH,
        UPDATE,
        SUBSCRIBE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Subject(Interface way, int tables, int rows, Access access) {

        /** Each interface watches other rows, since the node keeps the queries of some up to date after their end. */
        long shelf() {
            return List.of(Interface.values()).indexOf(way);
        }
    }

    /** Results of the turns of a subject, in microseconds for an operation. */
    private record Turns(List<Double> medians, List<Double> cpu) {}

    private static final int BATCH_ROWS = 100;

    private static final Target TABLES = Target.atMost("most tables to fewest, worst ratio", 1.2, "%.2f");

    @Option(names = "--interfaces", description = "some of the interfaces; sqlite always runs")
    private String interfaceNames = all(Interface.values());

    @Option(names = "--operations", description = "some of the operations")
    private String operationNames = all(Operation.values());

    @Option(names = "--tables", description = "numbers of tables in the database")
    private String tableList = "3 300";

    @Option(names = "--rows", description = "numbers of rows in the table that is used")
    private String rowList = "1000 100000";

    @Option(names = "--rounds", paramLabel = "1..1000", description = "turns of each measurement")
    private int rounds = 20;

    @Option(
            names = "--warm-up",
            paramLabel = "0..10000000",
            description =
                    "reads through each interface before the turns, a hundredth as many batches, and a tenth of the rest")
    private int warmUp = 20_000;

    @Option(names = "--millis", paramLabel = "1..60000", description = "duration of a turn")
    private int millis = 20;

    private final Random random = new Random(1);
    private List<Interface> interfaces = List.of();
    private List<Integer> tableCounts = List.of();
    private List<Integer> rowCounts = List.of();

    /** Makes each price and each live query a new one. */
    private long serial = 1;

    private double worstOfTables;

    private static List<Integer> numbers(String option, String text, int least) {
        require(text.matches("\\s*(\\d{1,9}(\\s+|$))+"), option + " must be numbers, separated by spaces");
        List<Integer> numbers =
                words(text).stream().map(Integer::valueOf).sorted().distinct().toList();
        require(numbers.get(0) >= least, option + " must be at least " + least);
        return numbers;
    }

    @Override
    public void run() throws Exception {
        interfaces = new ArrayList<>(choices("--interfaces", interfaceNames, Interface.values()));
        interfaces.remove(Interface.SQLITE);
        interfaces.add(0, Interface.SQLITE);
        List<Operation> operations = choices("--operations", operationNames, Operation.values());
        tableCounts = numbers("--tables", tableList, 1);
        rowCounts = numbers("--rows", rowList, 2 * Access.PAGE_ROWS);
        report.environmentAndLoad();
        Deque<AutoCloseable> opened = new ArrayDeque<>();
        try {
            List<Subject> subjects = new ArrayList<>();
            for (int rows : rowCounts) {
                for (int tables : tableCounts) {
                    Databases databases = new Databases(tables, rows, opened);
                    for (Interface way : interfaces) {
                        subjects.add(new Subject(way, tables, rows, databases.open(way)));
                    }
                }
            }
            for (Operation operation : operations) {
                print(operation, subjects, measure(operation, subjects));
            }
        } finally {
            for (AutoCloseable resource : opened) {
                resource.close();
            }
        }
        if (worstOfTables > 0) {
            report.result(TABLES.name(), worstOfTables);
            report.targets(List.of(TABLES));
        }
    }

    private List<Turns> measure(Operation operation, List<Subject> subjects) throws Exception {
        List<Turns> all = new ArrayList<>();
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < subjects.size(); i++) {
            all.add(new Turns(new ArrayList<>(), new ArrayList<>()));
            if (subjects.get(i).tables() == tableCounts.get(0)) {
                order.add(i);
            }
        }
        int share = operation == Operation.READ ? 1 : operation == Operation.BATCH ? 100 : 10;
        int times = warmUp / share / tableCounts.size() / rowCounts.size();
        for (Subject subject : subjects) {
            turn(operation, subject, new Turns(new ArrayList<>(), new ArrayList<>()), times, 0);
        }
        for (int round = 0; round < rounds; round++) {
            Collections.shuffle(order, random);
            for (int i : order) {
                // Those that differ only in their tables follow each other, and each is first as often.
                for (int more = round; more < round + tableCounts.size(); more++) {
                    int next = i + more % tableCounts.size() * interfaces.size();
                    turn(operation, subjects.get(next), all.get(next), 1, millis);
                }
            }
        }
        return all;
    }

    /** Repeats an operation at least so many times, and so long. */
    private void turn(Operation operation, Subject subject, Turns turns, int times, int duration) throws Exception {
        Access.Watch watch = operation == Operation.UPDATE ? subject.access().watch(subject.shelf()) : () -> {};
        LongStream.Builder took = LongStream.builder();
        Map<Long, Long> cpuBefore = cpuNanos();
        long now = System.nanoTime();
        long end = now + TimeUnit.MILLISECONDS.toNanos(duration);
        int count = 0;
        for (; count < times || now - end < 0; count++) {
            long begun = now;
            perform(operation, subject);
            watch.awaitChange();
            now = System.nanoTime();
            took.add(now - begun);
        }
        long cpu = cpuNanos().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - cpuBefore.getOrDefault(thread.getKey(), 0L)))
                .sum();
        watch.stop();
        turns.medians().add(new Latencies(took.build().toArray()).quantile(0.5) * 1e3);
        turns.cpu().add(cpu / 1e3 / count);
    }

    private void perform(Operation operation, Subject subject) throws Exception {
        Access access = subject.access();
        int rows = subject.rows();
        serial++;
        switch (operation) {
            case READ -> require(1, access.read(random.nextInt(rows)), subject);
            case PAGE -> require(Access.PAGE_ROWS, access.page(random.nextInt(rows - Access.PAGE_ROWS)), subject);
            case WRITE -> access.write(serial + 0.5, random.nextInt(rows));
            case BATCH -> {
                long from = random.nextInt(rows - BATCH_ROWS);
                access.write(
                        serial + 0.5, LongStream.range(from, from + BATCH_ROWS).toArray());
            }
            case UPDATE -> access.write(serial + 0.5, subject.shelf() * Access.SHELF_ROWS);
            case SUBSCRIBE ->
                require(
                        Access.SHELF_ROWS,
                        access.firstResult(random.nextInt(rows / Access.SHELF_ROWS), -serial),
                        subject);
        }
    }

    private static void require(int wanted, int read, Subject subject) {
        if (read != wanted) {
            throw new BenchmarkException(subject.way() + " has read " + read + " rows instead of " + wanted);
        }
    }

    /** Returns the CPU time by thread. That of the process is too coarse, and includes the compilers. */
    private static Map<Long, Long> cpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> nanos = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            nanos.put(id, threads.getThreadCpuTime(id));
        }
        return nanos;
    }

    /** The subjects are ordered by rows, tables and interface. */
    private void print(Operation operation, List<Subject> subjects, List<Turns> turns) {
        for (int i = 0; i < subjects.size(); i++) {
            Subject subject = subjects.get(i);
            Turns own = turns.get(i);
            String line = String.format(
                    Locale.ROOT,
                    "%.1f us, %.2f of sqlite, CPU %.1f us",
                    Report.median(own.medians()),
                    ratio(own, turns.get(i - interfaces.indexOf(subject.way()))),
                    Report.median(own.cpu()));
            int more = tableCounts.indexOf(subject.tables());
            if (more > 0) {
                double ratio = ratio(own, turns.get(i - more * interfaces.size()));
                line += String.format(Locale.ROOT, ", %.2f of %d tables", ratio, tableCounts.get(0));
                worstOfTables = subject.way() == Interface.SQLITE ? worstOfTables : Math.max(worstOfTables, ratio);
            }
            report.line(
                    operation + ", " + subject.way() + ", " + subject.tables() + " tables, " + subject.rows() + " rows",
                    "%s",
                    line);
        }
    }

    /** Returns the median of the ratios within each round. */
    private double ratio(Turns some, Turns others) {
        return Report.median(IntStream.range(0, rounds)
                .mapToObj(round -> some.medians().get(round) / others.medians().get(round))
                .toList());
    }
}
