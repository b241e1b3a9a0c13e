package dev.corrosion.protocol.message;

/** A message between nodes. Not sealed, because the messages of each subject have their own package. */
public interface Message {}
