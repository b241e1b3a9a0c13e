package dev.corrosion.protocol.message;

/**
 * Request for the time of a peer, and its answer.
 *
 * @param millis the sender's wall clock, in milliseconds since 1970
 */
public record ClockReading(long millis) implements Message {}
