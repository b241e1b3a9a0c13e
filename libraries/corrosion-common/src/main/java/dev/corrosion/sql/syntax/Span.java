package dev.corrosion.sql.syntax;

/**
 * A piece of a SQL text.
 *
 * @param start offset of its first character
 * @param end offset after its last character
 */
public record Span(int start, int end) {}
