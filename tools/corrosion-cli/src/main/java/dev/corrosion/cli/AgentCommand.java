package dev.corrosion.cli;

import dev.corrosion.client.CorrosionClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Command that connects to a node. */
@Command(mixinStandardHelpOptions = true, showDefaultValues = false)
abstract class AgentCommand implements Callable<Integer> {

    static final int SUCCESS = 0;
    static final int FAILURE = 1;

    @Mixin
    final AgentOptions agent = new AgentOptions();

    @Mixin
    final Output output = new Output();

    @Override
    public Integer call() throws Exception {
        try (CorrosionClient client = agent.connect()) {
            return run(client);
        }
    }

    /** Runs the command and returns its exit code. */
    abstract int run(CorrosionClient client) throws Exception;
}
