package dev.corrosion.cli;

import dev.corrosion.tls.Tls;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** {@code corrosion tls}. */
@Command(name = "tls", description = "Creates certificates for nodes; 'corrosion tls help' lists the commands.")
final class TlsCommand implements Callable<Integer> {

    @Unmatched
    private final List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
        return new Tls(Clock.systemUTC(), System.out, System.err).run(arguments.toArray(String[]::new));
    }
}
