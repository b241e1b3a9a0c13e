package dev.corrosion.internal;

/** The address of an instance that has refused a connection, and the lost node that has registered it. */
public record RefusedPort(String nodeId, String host, int number) {}
