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
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;

/** Commands of the processes that benchmarks start. They do without picocli, which would add to their start time and memory. */
final class ChildProcesses {

    private ChildProcesses() {}

    /** Returns the program of a child process, or null if the command is not that of one. */
    static Answers.@Nullable Answerer of(String command, Path directory) throws Exception {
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
