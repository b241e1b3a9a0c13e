package dev.corrosion.cli;

import dev.corrosion.cli.support.AgentOptions;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.traffic.Target;
import dev.corrosion.client.traffic.TrafficControl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code corrosion services drain|weight|resume}. They lack the standard options, since {@code --version} selects instances. */
abstract class TrafficCommand implements Runnable {

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    final AgentOptions agent = new AgentOptions();

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "Name of a service.")
    String service = "";

    @Option(names = "--instance", description = "Only the instance with this ID, or HOST:PORT.")
    String instance = "";

    @Option(names = "--machine", description = "Only the instances of this node or host.")
    String machine = "";

    @Option(names = "--version", description = "Only the instances of the service that have this version.")
    String version = "";

    @Option(names = "--namespace", description = "Namespace of the service. Default: default")
    String namespace = "default";

    @Option(names = "--reason", description = "Why; shown with the rule.")
    String reason = "";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean help;

    abstract String apply(TrafficControl control);

    @Override
    public void run() {
        try (CorrosionClient client = agent.connect()) {
            Target target = new Target(namespace, service, instance, machine, version);
            String done = apply(new TrafficControl(client, target, System.getProperty("user.name", ""), reason));
            spec.commandLine().getOut().println(Terminal.printable(done));
        }
    }

    @Command(name = "drain", description = "Stops all calls to an instance, a machine or a version of a service.")
    static class Drain extends TrafficCommand {

        @Option(
                names = "--for",
                description =
                        "Time until the rule expires, in s, m, h or d. Default: 24h for a drain without --version; other rules last until they are resumed.")
        @Nullable String time;

        @Option(names = "--force", description = "Also if no instance remains, or none matches yet.")
        boolean force;

        @Override
        String apply(TrafficControl control) {
            return control.drain(time, force);
        }
    }

    @Command(name = "weight", description = "Gives some instances of a service a share of its calls.")
    static final class Weight extends Drain {

        @Parameters(index = "1", paramLabel = "SHARE", description = "Their share together, such as 5%%.")
        String share = "";

        @Override
        String apply(TrafficControl control) {
            return control.set(share, time, force);
        }
    }

    @Command(name = "resume", description = "Ends the rules of drain and weight that have these names.")
    static final class Resume extends TrafficCommand {

        @Override
        String apply(TrafficControl control) {
            return control.resume();
        }
    }
}
