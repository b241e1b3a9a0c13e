package dev.corrosion.test.network;

import dev.corrosion.Internal;
import java.net.InetSocketAddress;

/** Direction from one node to another. */
@Internal
public record Way(InetSocketAddress from, InetSocketAddress to) {}
