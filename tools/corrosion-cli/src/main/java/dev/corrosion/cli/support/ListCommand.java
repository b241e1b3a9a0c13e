package dev.corrosion.cli.support;

import dev.corrosion.Row;
import dev.corrosion.client.CorrosionClient;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;

/** Command that prints a list, once or whenever it changes. */
public abstract class ListCommand extends AgentCommand {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Moves the cursor to the top left corner and clears the screen. */
    private static final String CLEAR = "\033[H\033[2J";

    @Option(names = "--watch", description = "Print the list again whenever it changes, until Ctrl-C.")
    private boolean watch;

    protected final List<String> columns;

    protected ListCommand(String... columns) {
        this.columns = List.of(columns);
    }

    protected abstract List<Row> rows(CorrosionClient client);

    @Override
    protected int run(CorrosionClient client) {
        if (watch) {
            Flux.interval(Duration.ZERO, INTERVAL)
                    .onBackpressureDrop()
                    .concatMap(tick -> Flux.just(rows(client)), 1)
                    .distinctUntilChanged()
                    .doOnNext(this::printAgain)
                    .then()
                    .block();
        } else {
            output.print(columns, rows(client));
        }
        return SUCCESS;
    }

    private void printAgain(List<Row> rows) {
        if (output.isForPeople() && Terminal.isInteractive()) {
            output.out().print(CLEAR);
        }
        output.print(columns, rows);
    }
}
