package dev.corrosion.benchmarks.subscription;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.UsageException;
import java.util.Arrays;
import java.util.List;

/**
 * Options of the subscription benchmark.
 *
 * @param rows number of rows in the table
 * @param counts numbers of subscriptions, which are measured one after the other
 * @param writes number of matching writes in each measurement
 * @param rounds number of rounds per pair of nodes, each with four blocks of unmatched writes in the order ABBA
 */
public record SubscriptionOptions(int rows, List<Integer> counts, int writes, int rounds) {

    /** Maximum number of subscriptions, each to a different service. */
    static final int MAX_SUBSCRIPTIONS = 20_000;

    public static final String HELP = """
            subscriptions: measures the cost of subscribed queries. Runs one node with a table of services, with subscriptions to
            SELECT id, address, port FROM services WHERE service = ?, each for a different service.

              --rows N         rows in the table (default 100000)
              --counts N,...   numbers of subscriptions (default 1,1000,10000)
              --writes N       matching writes per measurement (default 2000)
              --rounds N       rounds of four blocks of 100 unmatched writes, for each of four pairs of nodes (default 60)

            commit-to-event: time from the return of write() until a subscriber receives the event; 0 if it received it before.
            durable: the same with durable subscriptions, whose events are written to disk first.
            write-to-event: time from the call of write(). among-others: the same after 20 unmatched writes each.
            matchless: additional time of an unmatched write, compared with a second node without subscriptions; the two nodes
            alternate. matchless.cpu: additional CPU time of all threads, and by group of threads. The values in parentheses are
            the 95 % confidence interval of the median difference. pairs: median of each pair of nodes. control: the same
            measurement before there are subscriptions, which shows its accuracy. If idle cores take long to wake up, as on some
            virtual machines, keep them busy with a loop of the lowest priority on each of them (chrt -i 0).
            """;

    public SubscriptionOptions {
        if (rows < 1 || writes < 1 || counts.stream().anyMatch(count -> count < 1 || count > MAX_SUBSCRIPTIONS)) {
            throw new UsageException("--rows and --writes must be at least 1, --counts from 1 to " + MAX_SUBSCRIPTIONS);
        }
        counts = List.copyOf(counts);
    }

    public static SubscriptionOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new SubscriptionOptions(
                        given.number("--rows", 100_000),
                        given.value("--counts", List.of(1, 1000, 10_000), SubscriptionOptions::numbers),
                        given.number("--writes", 2000),
                        given.number("--rounds", 60, 1, 500)));
    }

    private static List<Integer> numbers(String list) {
        return Arrays.stream(list.split(",", -1)).map(Integer::valueOf).toList();
    }
}
