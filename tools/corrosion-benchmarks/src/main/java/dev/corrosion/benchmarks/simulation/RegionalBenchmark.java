package dev.corrosion.benchmarks.simulation;

import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.broadcast.BroadcastOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** Simulates a global database beside one for each region. Links have no limit of bandwidth, so the databases do not compete. */
@Command(name = "regional", description = """
        Like simulate, with a named database in each region as well. Regions write 10, 100 or 1000 times a second.
        """)
public final class RegionalBenchmark extends SimulateBenchmark {

    private static final List<Integer> RATES = List.of(10, 100, 1000);

    @Override
    public void run() {
        SimulatedCluster global = new SimulatedCluster(options(), BroadcastOptions.DEFAULT);
        DeliveryRecord catalogue = global.run();
        report.line("regions", "%s", global.regions());
        report.line("global database", "%s", describe(SimulatedCluster.COMMITS_PER_SECOND, List.of(catalogue)));
        Map<Integer, List<DeliveryRecord>> byRate = new TreeMap<>();
        int[] sizes = global.sizes();
        for (int region = 0; region < sizes.length; region++) {
            if (sizes[region] > 1) {
                int rate = RATES.get(region % RATES.size());
                byRate.computeIfAbsent(rate, same -> new ArrayList<>())
                        .add(global.regional(region).run(rate));
            }
        }
        byRate.forEach(
                (rate, records) -> report.line(records.size() + " regional databases", "%s", describe(rate, records)));
    }

    private static String describe(int rate, List<DeliveryRecord> records) {
        double bytes = Report.median(
                records.stream().map(DeliveryRecord::bytesPerNodeAndSecond).toList());
        double p99 = records.stream()
                .mapToDouble(record -> SimulateBenchmark.quantile(record.latencies(), 0.99, record.changes()))
                .max()
                .orElseThrow();
        return rate + " writes a second, " + Math.round(bytes) + " bytes per node and second, p99 " + Math.round(p99)
                + " ms";
    }
}
