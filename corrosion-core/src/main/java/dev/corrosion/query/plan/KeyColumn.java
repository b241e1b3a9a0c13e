package dev.corrosion.query.plan;

/** Column of a primary key with its collation. */
public record KeyColumn(String name, Collation collation) {}
