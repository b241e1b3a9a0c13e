package dev.corrosion.benchmarks;

import dev.corrosion.benchmarks.backup.BackupBenchmark;
import dev.corrosion.benchmarks.calls.Caller;
import dev.corrosion.benchmarks.calls.CallsBenchmark;
import dev.corrosion.benchmarks.calls.HealthyCallsBenchmark;
import dev.corrosion.benchmarks.calls.ReactiveCaller;
import dev.corrosion.benchmarks.clients.ClientsBenchmark;
import dev.corrosion.benchmarks.cost.CostBenchmark;
import dev.corrosion.benchmarks.cost.CostNode;
import dev.corrosion.benchmarks.cost.CostOptions;
import dev.corrosion.benchmarks.cost.HttpWriteBenchmark;
import dev.corrosion.benchmarks.crowd.CrowdBenchmark;
import dev.corrosion.benchmarks.crowd.CrowdNodes;
import dev.corrosion.benchmarks.crowd.LoadNode;
import dev.corrosion.benchmarks.crowd.LoadsBenchmark;
import dev.corrosion.benchmarks.discovery.BesideConsulBenchmark;
import dev.corrosion.benchmarks.discovery.ConsulApiBenchmark;
import dev.corrosion.benchmarks.discovery.ConsulApiNode;
import dev.corrosion.benchmarks.discovery.DiscoveryBenchmark;
import dev.corrosion.benchmarks.discovery.DiscoveryBenchmarkOptions;
import dev.corrosion.benchmarks.discovery.DiscoveryNode;
import dev.corrosion.benchmarks.embedded.EmbeddedBenchmark;
import dev.corrosion.benchmarks.embedded.EmbeddedMember;
import dev.corrosion.benchmarks.figures.FiguresBenchmark;
import dev.corrosion.benchmarks.growth.GrowthBenchmark;
import dev.corrosion.benchmarks.growth.TablesBenchmark;
import dev.corrosion.benchmarks.interfaces.InterfacesBenchmark;
import dev.corrosion.benchmarks.postgres.PostgresBenchmark;
import dev.corrosion.benchmarks.propagation.PropagationBenchmark;
import dev.corrosion.benchmarks.propagation.PropagationNode;
import dev.corrosion.benchmarks.propagation.PropagationOptions;
import dev.corrosion.benchmarks.rolling.RollingBenchmark;
import dev.corrosion.benchmarks.rolling.RollingCaller;
import dev.corrosion.benchmarks.rolling.RollingOptions;
import dev.corrosion.benchmarks.rolling.RollingServer;
import dev.corrosion.benchmarks.simulation.RegionalBenchmark;
import dev.corrosion.benchmarks.simulation.SimulateBenchmark;
import dev.corrosion.benchmarks.simulation.SimulateOptions;
import dev.corrosion.benchmarks.start.StartBenchmark;
import dev.corrosion.benchmarks.store.StoreBenchmark;
import dev.corrosion.benchmarks.store.StoreOptions;
import dev.corrosion.benchmarks.subscription.SubscriptionBenchmark;
import dev.corrosion.benchmarks.subscription.SubscriptionOptions;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.UsageException;
import dev.corrosion.benchmarks.users.StreamHeapBenchmark;
import dev.corrosion.benchmarks.users.UsersBenchmark;
import dev.corrosion.benchmarks.users.UsersNode;
import dev.corrosion.benchmarks.users.WebFluxApplication;
import dev.corrosion.benchmarks.users.WebFluxBenchmark;
import dev.corrosion.benchmarks.users.WebFluxClients;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.springframework.boot.WebApplicationType;

/** Command line of the benchmarks. */
public final class Benchmarks {

    private static final String HELP = """
            usage: java -jar benchmarks.jar figures|store|simulate|regional|propagation|embedded|subscriptions|users|webflux|stream-heap|discovery|consul-api|rolling|clients|backup|cost|http-write|postgres|interfaces|crowd|loads|calls|healthy-calls|beside-consul|start|growth|tables [options]

            Prints the results as lines of the form "name: value", followed by a line for each target.

            """ + FiguresBenchmark.HELP + "\n" + StoreOptions.HELP + "\n"
            + SimulateOptions.HELP + "\n"
            + RegionalBenchmark.HELP + "\n"
            + PropagationOptions.HELP + "\n" + EmbeddedBenchmark.HELP + "\n"
            + SubscriptionOptions.HELP + "\n" + UsersBenchmark.HELP + "\n" + WebFluxBenchmark.HELP + "\n"
            + StreamHeapBenchmark.HELP + "\n"
            + DiscoveryBenchmarkOptions.HELP + "\n" + ConsulApiBenchmark.HELP + "\n"
            + RollingOptions.HELP + "\n" + ClientsBenchmark.HELP + "\n"
            + BackupBenchmark.HELP + "\n" + CostOptions.HELP + "\n" + HttpWriteBenchmark.HELP + "\n"
            + PostgresBenchmark.HELP + "\n" + InterfacesBenchmark.HELP + "\n" + CrowdBenchmark.HELP + "\n"
            + LoadsBenchmark.HELP + "\n"
            + CallsBenchmark.HELP + "\n" + HealthyCallsBenchmark.HELP + "\n"
            + BesideConsulBenchmark.HELP + "\n" + StartBenchmark.HELP + "\n" + GrowthBenchmark.HELP + "\n"
            + TablesBenchmark.HELP;

    private Benchmarks() {}

    public static void main(String[] arguments) throws Exception {
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    /** Runs a benchmark. Returns the exit status: 0 for success, 1 if the benchmark failed, 2 for invalid arguments. */
    public static int run(List<String> arguments, PrintStream out, PrintStream err) throws Exception {
        if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
            out.print(HELP);
            return 0;
        }
        try {
            List<String> options = arguments.subList(1, arguments.size());
            Report report = new Report(out);
            switch (arguments.get(0)) {
                case "figures" ->
                    Arguments.parse(options, FiguresBenchmark::new).run(Benchmarks::run, out, err);
                case "store" -> new StoreBenchmark(StoreOptions.parse(options), report).run();
                case "propagation" -> new PropagationBenchmark(PropagationOptions.parse(options), report).run();
                case PropagationNode.COMMAND -> Answers.give(new PropagationNode(Path.of(options.get(0))));
                case "embedded" ->
                    Arguments.parse(options, given -> new EmbeddedBenchmark(given, report))
                            .run();
                case EmbeddedMember.CORROSION_COMMAND ->
                    Answers.give(EmbeddedMember.ofCorrosion(Path.of(options.get(0))));
                case EmbeddedMember.HAZELCAST_COMMAND -> Answers.give(EmbeddedMember.ofHazelcast());
                case "simulate" -> new SimulateBenchmark(SimulateOptions.parse(options), report).run();
                case "regional" -> RegionalBenchmark.run(SimulateOptions.parse(options), report);
                case "subscriptions" -> new SubscriptionBenchmark(SubscriptionOptions.parse(options), report).run();
                case "users" ->
                    Arguments.parse(options, given -> new UsersBenchmark(given, report))
                            .run();
                case UsersNode.COMMAND -> Answers.give(new UsersNode(Path.of(options.get(0))));
                case "webflux" ->
                    Arguments.parse(options, given -> new WebFluxBenchmark(given, report))
                            .run();
                case "stream-heap" ->
                    Arguments.parse(options, given -> new StreamHeapBenchmark(given, report))
                            .run();
                case WebFluxApplication.COMMAND ->
                    Answers.give(new WebFluxApplication(Path.of(options.get(0)), WebApplicationType.REACTIVE));
                case WebFluxApplication.WEB_MVC_COMMAND ->
                    Answers.give(new WebFluxApplication(Path.of(options.get(0)), WebApplicationType.SERVLET));
                case WebFluxClients.COMMAND -> Answers.give(new WebFluxClients(Path.of(options.get(0))));
                case "discovery" -> new DiscoveryBenchmark(DiscoveryBenchmarkOptions.parse(options), report).run();
                case DiscoveryNode.COMMAND -> Answers.give(new DiscoveryNode(Path.of(options.get(0))));
                case "consul-api" ->
                    Arguments.parse(options, given -> new ConsulApiBenchmark(given, report))
                            .run();
                case ConsulApiNode.COMMAND -> Answers.give(new ConsulApiNode(Path.of(options.get(0))));
                case "rolling" -> new RollingBenchmark(RollingOptions.parse(options), report).run();
                case RollingServer.COMMAND -> RollingServer.run(options);
                case RollingCaller.COMMAND -> Answers.give(new RollingCaller(Path.of(options.get(0))));
                case "clients" ->
                    Arguments.parse(options, given -> new ClientsBenchmark(given, report))
                            .run();
                case "backup" ->
                    Arguments.parse(options, given -> new BackupBenchmark(given, report))
                            .run();
                case "cost" -> new CostBenchmark(CostOptions.parse(options), report).run();
                case "http-write" ->
                    Arguments.parse(options, given -> new HttpWriteBenchmark(given, report))
                            .run();
                case CostNode.COMMAND -> Answers.give(new CostNode(Path.of(options.get(0))));
                case "postgres" ->
                    Arguments.parse(options, given -> new PostgresBenchmark(given, report))
                            .run();
                case "interfaces" ->
                    Arguments.parse(options, given -> new InterfacesBenchmark(given, report))
                            .run();
                case "crowd" ->
                    Arguments.parse(options, given -> new CrowdBenchmark(given, report))
                            .run(arguments);
                case CrowdNodes.COMMAND -> Answers.give(new CrowdNodes(Path.of(options.get(0))));
                case "loads" ->
                    Arguments.parse(options, given -> new LoadsBenchmark(given, report))
                            .run();
                case LoadNode.COMMAND -> Answers.give(new LoadNode(Path.of(options.get(0))));
                case "calls" ->
                    Arguments.parse(options, given -> new CallsBenchmark(given, report))
                            .run();
                case Caller.COMMAND -> Answers.give(new Caller(Path.of(options.get(0))));
                case "healthy-calls" ->
                    Arguments.parse(options, given -> new HealthyCallsBenchmark(given, report))
                            .run();
                case ReactiveCaller.COMMAND -> Answers.give(new ReactiveCaller(Path.of(options.get(0))));
                case "beside-consul" ->
                    Arguments.parse(options, given -> new BesideConsulBenchmark(given, report))
                            .run();
                case "start" ->
                    Arguments.parse(options, given -> new StartBenchmark(given, report))
                            .run();
                case "growth" ->
                    Arguments.parse(options, given -> new GrowthBenchmark(given, report))
                            .run();
                case "tables" ->
                    Arguments.parse(options, given -> new TablesBenchmark(given, report))
                            .run();
                default -> throw new UsageException("unknown benchmark " + arguments.get(0));
            }
            return 0;
        } catch (UsageException e) {
            err.println(e.getMessage() + "; see --help");
            return 2;
        } catch (BenchmarkException e) {
            err.println(e.getMessage());
            return 1;
        }
    }
}
