package dev.corrosion.benchmarks;

import dev.corrosion.benchmarks.calls.Caller;
import dev.corrosion.benchmarks.calls.ReactiveCaller;
import dev.corrosion.benchmarks.cost.CostNode;
import dev.corrosion.benchmarks.crowd.CrowdNodes;
import dev.corrosion.benchmarks.crowd.LoadNode;
import dev.corrosion.benchmarks.discovery.ConsulApiNode;
import dev.corrosion.benchmarks.discovery.DiscoveryNode;
import dev.corrosion.benchmarks.embedded.EmbeddedMember;
import dev.corrosion.benchmarks.propagation.PropagationNode;
import dev.corrosion.benchmarks.rolling.RollingCaller;
import dev.corrosion.benchmarks.rolling.RollingServer;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.users.UsersNode;
import dev.corrosion.benchmarks.users.WebFluxApplication;
import dev.corrosion.benchmarks.users.WebFluxClients;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;

/**
 * Entry point of the benchmarks and of the processes that they start. This class must not refer to picocli: loading it would add to the
 * start time and memory of those processes, which are measured.
 */
public final class Benchmarks {

    private Benchmarks() {}

    public static void main(String[] arguments) throws Exception {
        Answers.Answerer child = arguments.length == 2 ? child(arguments[0], Path.of(arguments[1])) : null;
        if (child != null) {
            Answers.give(child);
        } else {
            System.exit(run(List.of(arguments), System.out, System.err));
        }
    }

    /** Runs a benchmark. Returns the exit status: 0 for success, 1 if the benchmark failed, 2 for invalid arguments. */
    public static int run(List<String> arguments, PrintStream out, PrintStream err) throws Exception {
        return Commands.run(arguments, out, err);
    }

    /** Returns the program of a child process, or null if the command is not that of one. */
    private static Answers.@Nullable Answerer child(String command, Path directory) throws Exception {
        return switch (command) {
            case PropagationNode.COMMAND -> new PropagationNode(directory);
            case EmbeddedMember.CORROSION_COMMAND -> EmbeddedMember.ofCorrosion(directory);
            case EmbeddedMember.HAZELCAST_COMMAND -> EmbeddedMember.ofHazelcast();
            case UsersNode.COMMAND -> new UsersNode(directory);
            case WebFluxApplication.COMMAND -> new WebFluxApplication(directory, WebApplicationType.REACTIVE);
            case WebFluxApplication.WEB_MVC_COMMAND -> new WebFluxApplication(directory, WebApplicationType.SERVLET);
            case WebFluxClients.COMMAND -> new WebFluxClients(directory);
            case DiscoveryNode.COMMAND -> new DiscoveryNode(directory);
            case ConsulApiNode.COMMAND -> new ConsulApiNode(directory);
            case RollingCaller.COMMAND -> new RollingCaller(directory);
            case CostNode.COMMAND -> new CostNode(directory);
            case CrowdNodes.COMMAND -> new CrowdNodes(directory);
            case LoadNode.COMMAND -> new LoadNode(directory);
            case Caller.COMMAND -> new Caller(directory);
            case ReactiveCaller.COMMAND -> new ReactiveCaller(directory);
            case RollingServer.COMMAND -> RollingServer.in(directory);
            default -> null;
        };
    }
}
