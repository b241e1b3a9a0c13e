package dev.corrosion.benchmarks.support;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs wrk or dnsperf. */
public final class Rates {

    private static final Pattern RATE = Pattern.compile("(?:Requests/sec|Queries per second):\\s*(\\d+)");
    private static final Pattern ERRORS = Pattern.compile("Non-2xx|NXDOMAIN|SERVFAIL|REFUSED");

    private Rates() {}

    /** Returns the answers a second. Errors are cheaper than answers, so a rate that includes errors is refused. */
    public static int measure(String... command) throws IOException {
        String output = Programs.output(command);
        Matcher rate = RATE.matcher(output);
        if (!rate.find() || ERRORS.matcher(output).find()) {
            throw new BenchmarkException(String.join(" ", command) + " failed:\n" + output);
        }
        return Integer.parseInt(rate.group(1));
    }
}
