package dev.corrosion.sql.syntax;

import java.util.List;

/**
 * A {@code CREATE VIEW} statement.
 *
 * @param columns empty if the query names them
 */
public record View(Span span, List<String> columns, Select select) implements Node {

    @Override
    public List<Node> children() {
        return List.of(select);
    }
}
