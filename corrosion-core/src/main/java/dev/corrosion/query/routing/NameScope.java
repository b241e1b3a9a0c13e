package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Expressions;
import dev.corrosion.query.plan.ParsedSelect;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Select;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Resolves the names of columns in one SELECT as SQLite does. A name that might mean something else is unknown. */
final class NameScope {

    /**
     * Item of a FROM clause.
     *
     * @param merged lower-case columns that USING merges with those of an earlier item
     */
    record Source(@Nullable String alias, Relation relation, Set<String> merged) {

        Source nullUnless(Facts facts) {
            return new Source(alias, relation.map(value -> value.nullUnless(facts)), merged);
        }
    }

    /** A text, and the common tables that are visible at a place in it. */
    record Place(
            ParsedSelect parsed,
            List<Select.CommonTable> tables,
            @Nullable Place outer) {}

    final Place place;
    final @Nullable NameScope outer;
    final List<Source> sources = new ArrayList<>();

    /** Number of sources that are joined so far. An ON may name later ones, of which nothing is known yet. */
    int joined;

    /** Number of names that were found in the sources. */
    int resolved;

    private final Set<String> aliases;

    /** @param aliases lower-case names that the SELECT gives its result columns */
    NameScope(Place place, @Nullable NameScope outer, Set<String> aliases) {
        this.place = place;
        this.outer = outer;
        this.aliases = aliases;
    }

    Operand resolve(@Nullable String table, String column) {
        boolean uncertain = Expressions.isRowid(column)
                || column.contains(":") // SQLite's name for a repeated column
                || (table == null && aliases.contains(SqlNames.lower(column)));
        for (int i = 0; i < sources.size(); i++) {
            Source source = sources.get(i);
            if (table == null || SqlNames.same(table, source.alias())) {
                Optional<Operand> found = source.relation().column(column);
                if (found.isPresent()) {
                    resolved++;
                    return i < joined ? found.get() : Operand.unknown();
                }
                uncertain |= source.relation().hasUnknownNames();
            }
        }
        return uncertain || outer == null ? Operand.unknown() : outer.resolve(table, column);
    }

    /** Returns the columns of {@code *} or {@code table.*}; empty if some are unknown. */
    List<Relation.Output> all(@Nullable String table) {
        List<Relation.Output> all = new ArrayList<>();
        for (Source source : sources) {
            if (table != null && !SqlNames.same(table, source.alias())) {
                continue;
            }
            if (source.relation().columns().isEmpty()) {
                return List.of();
            }
            Set<String> merged = new HashSet<>(table == null ? source.merged() : Set.of());
            for (Relation.Output column : source.relation().columns()) {
                String name = column.name();
                if (name == null || !merged.remove(SqlNames.lower(name))) {
                    all.add(column);
                }
            }
        }
        return all;
    }
}
