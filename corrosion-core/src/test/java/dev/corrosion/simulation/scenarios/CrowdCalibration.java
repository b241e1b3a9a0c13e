package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Processor;
import dev.corrosion.simulation.simulator.World;
import dev.corrosion.transport.TransportLinks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints what it costs when four processes on two cores each open a quarter of the nodes, for comparison with a real run.
 *
 * <p>The costs are fitted to a build in which nodes talk to random members, since that build overloads the machine:
 *
 * <pre>
 *                                             real        simulated
 * 48 nodes: time until all know all           59 s        51 s
 * CPU and links of a node until 10 s later    2.6 s, 65   2.3 s, 61
 * share of a core of an idle node             1.0 %       0.5 %
 * </pre>
 *
 * <p>Of that build, 100 real nodes form after about 6 minutes. After 270 s, 92 simulated ones have started, and three of
 * four handshakes have failed. That collapse needs both handshakes and suspicions: they form in 176 s if handshakes take
 * no CPU, and in 155 s if a failed probe makes no suspect.
 */
@Tag("benchmark")
@ExtendWith(LogsDisabled.class)
class CrowdCalibration {

    private static final int SIZE = Integer.getInteger("crowd.size", 48);
    private static final int PROCESSES = 4;
    private static final int MAX_SECONDS = 360;
    private static final Duration IDLE = Duration.ofSeconds(20);

    /** CPU time to open a node with a secret, including its share of the start of the JVM. */
    private static final Duration START = Duration.ofMillis(1200);

    @Test
    void formsOnTwoSlowCores(@TempDir Path directory) {
        try (Crowd crowd = new Crowd(directory, SIZE, 1)) {
            World world = crowd.world;
            world.namesRegions = false;
            Processor processor = crowd.share(2);
            for (int i = 0; i < PROCESSES; i++) {
                startInTurn(world.machines.subList(i * SIZE / PROCESSES, (i + 1) * SIZE / PROCESSES), processor);
            }
            for (int second = 1; second <= MAX_SECONDS && !allKnowAll(crowd); second++) {
                world.run(Duration.ofSeconds(1));
                if (second % 30 == 0) {
                    print("forming", crowd, processor);
                }
            }
            print(allKnowAll(crowd) ? "all know all" : "given up", crowd, processor);
            world.run(Duration.ofSeconds(10));
            print("10 s later", crowd, processor);
            double before = processor.usedSeconds();
            Crowd.Load idle = crowd.loadDuring(IDLE);
            double nodeSeconds = (double) (IDLE.toSeconds() * SIZE);
            crowd.print(String.format(
                    Locale.ROOT,
                    "idle, for each node: %.2f %% of a core, %.1f messages and %.2f dials a second",
                    (processor.usedSeconds() - before) * 100 / nodeSeconds,
                    idle.messages() / nodeSeconds,
                    idle.handshakes() / nodeSeconds));
        }
    }

    private static void startInTurn(List<Machine> machines, Processor processor) {
        if (!machines.isEmpty()) {
            processor.spend(START.toNanos(), () -> {
                machines.get(0).start();
                startInTurn(machines.subList(1, machines.size()), processor);
            });
        }
    }

    private static boolean allKnowAll(Crowd crowd) {
        return crowd.running().stream()
                        .filter(machine -> Crowd.present(machine).size() == SIZE - 1)
                        .count()
                == SIZE;
    }

    private static void print(String when, Crowd crowd, Processor processor) {
        crowd.print(String.format(
                Locale.ROOT,
                "%s at %.0f s, %d run; for each node: %.2f s of CPU, %d messages, %d kB, %d links, %d failed, %d suspected, %d down",
                when,
                crowd.world.time.now() / 1e9,
                crowd.running().size(),
                processor.usedSeconds() / SIZE,
                crowd.load().messages() / SIZE,
                crowd.load().bytes() / SIZE / 1000,
                sum(crowd, TransportLinks::opened) / SIZE,
                sum(crowd, TransportLinks::failed) / SIZE,
                crowd.memberEvents("suspected") / SIZE,
                crowd.memberEvents("down") / SIZE));
    }

    private static long sum(Crowd crowd, ToLongFunction<TransportLinks> figure) {
        return crowd.world.running().stream()
                .map(process -> process.transport().links())
                .mapToLong(figure)
                .sum();
    }
}
