package dev.corrosion.postgres.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Generated part of a statement: its parts stand between its texts, and it may use the columns of the tables in its scope. */
record Phrase(String kind, String scope, List<String> texts, List<Phrase> parts) {

    static Phrase statement(String sql) {
        return new Phrase("statement", "", List.of(sql), List.of());
    }

    String sql() {
        StringBuilder sql = new StringBuilder(texts.get(0));
        for (int i = 0; i < parts.size(); i++) {
            sql.append(parts.get(i).sql()).append(texts.get(i + 1));
        }
        return sql.toString();
    }

    /** Returns the outer levels, by which similar statements are grouped. */
    String shape(int levels) {
        if (levels == 0 || (parts.isEmpty() && !kind.equals("statement"))) {
            return "";
        }
        return texts
                + parts.stream().map(part -> part.shape(levels - 1)).toList().toString();
    }

    /** Returns statements that may show the same fault: each expression alone, and this one with simpler parts. */
    Stream<Phrase> reductions() {
        Stream<Phrase> alone = descendants()
                .filter(part -> Grammar.TYPES.contains(part.kind) && part.scope.length() < 2)
                .map(part -> new Phrase(kind, scope, List.of("SELECT id, ", " FROM t " + part.scope), List.of(part)));
        return Stream.concat(alone, simpler());
    }

    private Stream<Phrase> simpler() {
        List<Phrase> result = new ArrayList<>(descendants()
                .filter(part -> part.kind.equals(kind) && part.scope.equals(scope))
                .toList());
        if (kind.equals("where") || kind.equals("returning") || kind.equals("bool")) {
            result.add(new Phrase(kind, scope, List.of(kind.equals("bool") ? "true" : ""), List.of()));
        }
        for (int i = 0; i < parts.size(); i++) {
            for (Phrase part : parts.get(i).simpler().toList()) {
                List<Phrase> changed = new ArrayList<>(parts);
                changed.set(i, part);
                result.add(new Phrase(kind, scope, texts, changed));
            }
        }
        return result.stream();
    }

    private Stream<Phrase> descendants() {
        return parts.stream().flatMap(part -> Stream.concat(Stream.of(part), part.descendants()));
    }
}
