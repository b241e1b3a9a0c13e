package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.AgentOptions;
import dev.corrosion.cli.template.TemplateTask;
import dev.corrosion.client.CorrosionClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code corrosion template}. */
@Command(
        name = "template",
        mixinStandardHelpOptions = true,
        description = "Renders configuration files from queries, and again whenever the data changes.",
        footer = {
            "The syntax is that of Pebble, close to Jinja and Twig:",
            "",
            "  upstream orders {",
            "  {%% for i in services(\"orders\") %%}",
            "    server {{ i.address }};",
            "  {%% endfor %%}",
            "  }",
            "",
            "query(\"SELECT ...\", value) returns the rows of any query. Values cannot break out of their place in the"
                    + " file: in HTML, XML and JSON they are escaped, elsewhere other characters than those of addresses, names and"
                    + " paths are replaced by _. {{ value | raw }} writes a value as it is."
        })
final class TemplateCommand implements Callable<Integer> {

    private static final long STOP_SECONDS = 5;

    @Parameters(
            arity = "1..*",
            paramLabel = "TEMPLATE:TARGET[:COMMAND]",
            description = "Template, file to write, and a shell command to run after each change.")
    private List<String> templates = List.of();

    @Option(names = "--once", description = "Render the files and end.")
    private boolean once;

    @Option(
            names = "--command-timeout",
            paramLabel = "SECONDS",
            description =
                    "Time after which a command is killed and counts as failed; 0 for none. Default: ${DEFAULT-VALUE}.")
    private int timeout = TemplateTask.COMMAND_TIMEOUT_SECONDS;

    @Mixin
    private final AgentOptions agent = new AgentOptions();

    @Override
    public Integer call() throws Exception {
        if (timeout < 0) {
            throw new CorrosionException("--command-timeout must not be negative");
        }
        List<TemplateTask> tasks = templates.stream().map(TemplateTask::parse).toList();
        TemplateTask.requireOwnTargets(tasks);
        try (CorrosionClient client = once ? agent.connect() : agent.connectForLong()) {
            return once ? renderOnce(tasks, client) : follow(tasks, client);
        }
    }

    private int renderOnce(List<TemplateTask> tasks, CorrosionClient client) throws Exception {
        boolean succeeded = true;
        for (TemplateTask task : tasks) {
            succeeded &= task.renderOnce(client, Duration.ofSeconds(timeout));
        }
        return succeeded ? AgentCommand.SUCCESS : AgentCommand.FAILURE;
    }

    /** Follows each template on a thread of its own, and ends if one of them cannot be rendered at the start. */
    private int follow(List<TemplateTask> tasks, CorrosionClient client) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
        CompletionService<Integer> ended = new ExecutorCompletionService<>(threads);
        try {
            for (TemplateTask task : tasks) {
                var unused = ended.submit(() -> {
                    task.follow(client, Duration.ofSeconds(timeout));
                    return AgentCommand.SUCCESS;
                });
            }
            return ended.take().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        }
    }
}
