package dev.corrosion.benchmarks;

import dev.corrosion.benchmarks.backup.BackupBenchmark;
import dev.corrosion.benchmarks.calls.CallsBenchmark;
import dev.corrosion.benchmarks.calls.HealthyCallsBenchmark;
import dev.corrosion.benchmarks.clients.ClientsBenchmark;
import dev.corrosion.benchmarks.cost.CostBenchmark;
import dev.corrosion.benchmarks.cost.HttpWriteBenchmark;
import dev.corrosion.benchmarks.crowd.CrowdBenchmark;
import dev.corrosion.benchmarks.crowd.LoadsBenchmark;
import dev.corrosion.benchmarks.discovery.BesideConsulBenchmark;
import dev.corrosion.benchmarks.discovery.ConsulApiBenchmark;
import dev.corrosion.benchmarks.discovery.DiscoveryBenchmark;
import dev.corrosion.benchmarks.embedded.EmbeddedBenchmark;
import dev.corrosion.benchmarks.figures.FiguresBenchmark;
import dev.corrosion.benchmarks.growth.GrowthBenchmark;
import dev.corrosion.benchmarks.growth.TablesBenchmark;
import dev.corrosion.benchmarks.interfaces.InterfacesBenchmark;
import dev.corrosion.benchmarks.postgres.PostgresBenchmark;
import dev.corrosion.benchmarks.propagation.PropagationBenchmark;
import dev.corrosion.benchmarks.rolling.RollingBenchmark;
import dev.corrosion.benchmarks.simulation.RegionalBenchmark;
import dev.corrosion.benchmarks.simulation.SimulateBenchmark;
import dev.corrosion.benchmarks.start.StartBenchmark;
import dev.corrosion.benchmarks.store.StoreBenchmark;
import dev.corrosion.benchmarks.subscription.SubscriptionBenchmark;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.UsageException;
import dev.corrosion.benchmarks.users.StreamHeapBenchmark;
import dev.corrosion.benchmarks.users.UsersBenchmark;
import dev.corrosion.benchmarks.users.WebFluxBenchmark;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Range;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/** The benchmarks as subcommands. */
@Command(
        name = "bench",
        scope = ScopeType.INHERIT,
        showDefaultValues = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        requiredOptionMarker = '*',
        usageHelpWidth = 160,
        subcommands = {
            StoreBenchmark.class,
            SimulateBenchmark.class,
            RegionalBenchmark.class,
            PropagationBenchmark.class,
            EmbeddedBenchmark.class,
            SubscriptionBenchmark.class,
            UsersBenchmark.class,
            WebFluxBenchmark.class,
            StreamHeapBenchmark.class,
            DiscoveryBenchmark.class,
            ConsulApiBenchmark.class,
            RollingBenchmark.class,
            ClientsBenchmark.class,
            BackupBenchmark.class,
            CostBenchmark.class,
            HttpWriteBenchmark.class,
            PostgresBenchmark.class,
            InterfacesBenchmark.class,
            CrowdBenchmark.class,
            LoadsBenchmark.class,
            CallsBenchmark.class,
            HealthyCallsBenchmark.class,
            BesideConsulBenchmark.class,
            StartBenchmark.class,
            GrowthBenchmark.class,
            TablesBenchmark.class,
        })
final class Commands {

    private Commands() {}

    static int run(List<String> arguments, PrintStream out, PrintStream err) throws Exception {
        if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
            printHelp(commandLine(err), out);
            return 0;
        }
        try {
            parse(arguments, err).run(new Report(out));
            return 0;
        } catch (ParameterException | UsageException e) {
            err.println(e.getMessage() + "; see --help");
            return 2;
        } catch (BenchmarkException e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    /** Keeps no reference to picocli's model, since some benchmarks measure the heap of this process. */
    static Benchmark parse(List<String> arguments, PrintStream err) {
        CommandLine.ParseResult given =
                commandLine(err).parseArgs(arguments.toArray(String[]::new)).subcommand();
        if (given == null) {
            throw new UsageException("name a benchmark");
        }
        given.matchedOptions().forEach(Commands::requireRange);
        return (Benchmark) given.commandSpec().userObject();
    }

    private static CommandLine commandLine(PrintStream err) {
        return new CommandLine(new Commands())
                .addSubcommand(new FiguresBenchmark(Commands::run, err))
                .registerConverter(Path.class, Commands::existingPath)
                .setSeparator(" ")
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true);
    }

    private static void printHelp(CommandLine root, PrintStream out) {
        out.println("Usage: bench " + String.join("|", root.getSubcommands().keySet()) + " [OPTIONS]");
        out.println("Prints the results as lines of the form \"name: value\", followed by a line for each target.");
        out.println("Options with * are required.");
        for (CommandLine benchmark : root.getSubcommands().values()) {
            // picocli also prints the defaults that stand for no value.
            String usage = benchmark.getUsageMessage(Ansi.OFF).replaceAll(" +Default: ?(Optional.empty|\\[])?\\R", "");
            out.println("\n" + usage.strip());
        }
    }

    private static void requireRange(OptionSpec option) {
        if (option.paramLabel().contains("..")) {
            Range range = Range.valueOf(option.paramLabel());
            if (!range.contains(option.<Integer>getValue())) {
                throw new UsageException(option.longestName() + " must be from " + range.min() + " to " + range.max());
            }
        }
    }

    private static Path existingPath(String name) {
        Path path = Path.of(name).toAbsolutePath();
        if (!Files.exists(path)) {
            throw new TypeConversionException(path + " does not exist");
        }
        return path;
    }
}
