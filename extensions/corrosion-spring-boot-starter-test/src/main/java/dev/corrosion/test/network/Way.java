package dev.corrosion.test.network;

import java.net.InetSocketAddress;

/** Direction from one node to another. */
public record Way(InetSocketAddress from, InetSocketAddress to) {}
