package dev.corrosion.postgres.oracle;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs statements on PostgreSQL and on a node, counts the verdicts, and keeps small examples. */
final class Comparison {

    enum Verdict {
        /** Both succeed, with different rows, counts or tables. */
        OTHER_RESULT,
        /** Only PostgreSQL fails. */
        ACCEPTED,
        /** Only the node fails, and not with 0A000. */
        FAILED,
        /** Both fail, with different SQLSTATEs. */
        OTHER_ERROR,
        /** One of the conversions that the manual lists as differences. */
        DOCUMENTED,
        /** The node answers 0A000. */
        REFUSED,
        SAME_ERROR,
        SAME_RESULT
    }

    private record Finding(Verdict verdict, Phrase statement, String cause, String text) {}

    private static final int MAX_REDUCED = 300;

    /** Errors of PostgreSQL where a node converts without a cast. */
    private static final Pattern WANTS_CAST = Pattern.compile(String.join(
            "|",
            "does not exist: (text|character varying) [<=>]+ uuid",
            "does not exist: uuid [<=>]+ (text|character varying)",
            "does not exist: (date [+-] bigint|bigint \\+ date|jsonb ->>? bigint)",
            "cannot cast type bigint to boolean",
            "syntax for type time: \"[\\d-]{10}T"));

    /** A statement that assigns a time to the text column, followed by the difference. */
    private static final Pattern TIME_AS_TEXT = Pattern.compile(
            "SET s = .*\n'[-+\\d :.]+'; node: '([\\d-]{10}T[\\d:.]+Z?|\\d\\d:\\d\\d(:\\d\\d\\.\\d+0)?)'");

    private final Connection postgres;
    private final Connection node;
    private final Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
    private final Map<Verdict, Map<String, List<String>>> examples = new EnumMap<>(Verdict.class);
    private String zone = "";
    private int total;

    Comparison(Connection postgres, Connection node) {
        this.postgres = postgres;
        this.node = node;
    }

    void zone(String name) throws SQLException {
        zone = name.equals("UTC") ? "" : " -- in " + name;
        for (Connection connection : List.of(postgres, node)) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET TIME ZONE '" + name + "'");
            }
        }
    }

    void add(Phrase statement) throws SQLException {
        Finding finding = judge(statement);
        Verdict verdict = finding.verdict;
        total++;
        if (counts.merge(verdict, 1, Integer::sum) <= MAX_REDUCED && verdict.compareTo(Verdict.FAILED) <= 0) {
            finding = reduce(finding);
        }
        if (verdict.compareTo(Verdict.REFUSED) <= 0) {
            examples.computeIfAbsent(verdict, key -> new LinkedHashMap<>())
                    .computeIfAbsent(
                            statement.parts().isEmpty() ? statement.sql() : finding.cause, key -> new ArrayList<>())
                    .add(finding.statement.sql() + zone + "\n      " + finding.text);
        }
    }

    private Finding reduce(Finding finding) throws SQLException {
        int length = finding.statement.sql().length();
        for (Phrase smaller : finding.statement
                .reductions()
                .filter(it -> it.sql().length() < length)
                .sorted(Comparator.comparing(it -> it.sql().length()))
                .toList()) {
            Finding other = judge(smaller);
            if (other.verdict == finding.verdict) {
                return reduce(other);
            }
        }
        return finding;
    }

    private Finding judge(Phrase statement) throws SQLException {
        Answer expected = Answer.of(postgres, statement.sql());
        Answer actual = Answer.of(node, statement.sql());
        if (!expected.failed() && !actual.failed()) {
            String difference = expected.difference(actual);
            Verdict other =
                    TIME_AS_TEXT.matcher(statement.sql() + '\n' + difference).find()
                            ? Verdict.DOCUMENTED
                            : Verdict.OTHER_RESULT;
            return new Finding(
                    difference == null ? Verdict.SAME_RESULT : other,
                    statement,
                    statement.shape(2),
                    "PostgreSQL: " + difference);
        }
        String text = "PostgreSQL: " + expected + "; node: " + actual;
        String cause = (actual.failed() ? actual : expected).message().replaceAll("\".*\"|\\d+", "");
        if (expected.state().equals(actual.state())) {
            return new Finding(Verdict.SAME_ERROR, statement, cause, text);
        } else if (actual.state().equals("0A000")) {
            return new Finding(Verdict.REFUSED, statement, cause, actual.toString());
        } else if (expected.failed() && actual.failed()) {
            return new Finding(Verdict.OTHER_ERROR, statement, expected.state() + actual.state(), text);
        } else if (WANTS_CAST.matcher(expected.message()).find()) {
            return new Finding(Verdict.DOCUMENTED, statement, cause, text);
        }
        return new Finding(actual.failed() ? Verdict.FAILED : Verdict.ACCEPTED, statement, cause, text);
    }

    double percent(Verdict verdict) {
        return 100.0 * counts.getOrDefault(verdict, 0) / total;
    }

    /** Returns the counts, and the shortest example of each of the largest groups. */
    String report(int groups) {
        StringBuilder text = new StringBuilder(total + " statements: " + counts + "\n");
        examples.forEach((verdict, causes) -> {
            text.append(String.format(
                    Locale.ROOT, "== %s: %.2f %% in %d groups%n", verdict, percent(verdict), causes.size()));
            causes.values().stream()
                    .sorted(Comparator.comparing(group -> -group.size()))
                    .limit(groups)
                    .forEach(group -> text.append(group.size())
                            .append("x ")
                            .append(group.stream()
                                    .min(Comparator.comparing(String::length))
                                    .orElseThrow())
                            .append('\n'));
        });
        return text.toString();
    }
}
