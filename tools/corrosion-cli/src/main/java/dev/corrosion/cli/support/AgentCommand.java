package dev.corrosion.cli.support;

import dev.corrosion.client.CorrosionClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Command that connects to a node. */
@Command(mixinStandardHelpOptions = true, showDefaultValues = false)
public abstract class AgentCommand implements Callable<Integer> {

    public static final int SUCCESS = 0;
    public static final int FAILURE = 1;

    @Mixin
    public final AgentOptions agent = new AgentOptions();

    @Mixin
    public final Output output = new Output();

    @Override
    public Integer call() throws Exception {
        try (CorrosionClient client = agent.connect()) {
            return run(client);
        }
    }

    /** Runs the command and returns its exit code. */
    protected abstract int run(CorrosionClient client) throws Exception;
}
