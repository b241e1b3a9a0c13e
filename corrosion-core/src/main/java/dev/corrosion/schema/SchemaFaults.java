package dev.corrosion.schema;

import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.sql.SqlToken;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the faults of a schema, so that one attempt reports all of them, in the order of files and lines. */
final class SchemaFaults {

    private static final int MAX_LISTED = 200;

    private record Fault(int source, int line, SchemaException refusal) {}

    private final List<String> sources;
    private final List<Fault> listed = new ArrayList<>();
    private int count;

    SchemaFaults(List<SchemaSource> sources) {
        this.sources = sources.stream().map(SchemaSource::name).toList();
    }

    /** @param at offending token; null for the whole statement */
    void add(SchemaStatement statement, @Nullable SqlToken at, String why) {
        add(statement.source(), statement.line(at), statement.refused(at, why, null));
    }

    /** @param statement null if the cause is a missing declaration */
    void add(@Nullable SchemaStatement statement, SchemaException refusal) {
        add(statement == null ? null : statement.source(), statement == null ? 0 : statement.line(null), refusal);
    }

    void add(@Nullable SchemaSource source, int line, SchemaException refusal) {
        if (++count <= MAX_LISTED) {
            listed.add(new Fault(source == null ? sources.size() : sources.indexOf(source.name()), line, refusal));
        }
    }

    int count() {
        return count;
    }

    /** @throws SchemaException with one line for each fault, if there is one */
    void requireNone() {
        if (count == 0) {
            return;
        }
        if (count == 1) {
            throw listed.get(0).refusal();
        }
        listed.sort(Comparator.comparingInt(Fault::source).thenComparingInt(Fault::line));
        StringBuilder message = new StringBuilder("the schema has " + count + " faults:");
        for (Fault fault : listed) {
            message.append("\n  ")
                    .append(String.valueOf(fault.refusal().getMessage()).replaceAll("\\R", " "));
        }
        if (count > listed.size()) {
            message.append("\n  and ").append(count - listed.size()).append(" more");
        }
        throw new SchemaException(message.toString());
    }
}
