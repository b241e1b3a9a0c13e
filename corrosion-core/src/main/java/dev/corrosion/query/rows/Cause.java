package dev.corrosion.query.rows;

import dev.corrosion.ActorId;

/**
 * Transaction that caused a change.
 *
 * @param actor author of the transaction
 * @param version version of that actor
 */
public record Cause(ActorId actor, long version) {}
