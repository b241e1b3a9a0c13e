package dev.corrosion.simulation.simulator;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A crowd in several sites, with a third of the nodes in the far ones. The packets that leave a site share one {@link Bottleneck}. */
public final class Sites implements AutoCloseable {

    private static final Duration LINKS_OF_START_CLOSED = Duration.ofSeconds(35);

    public final Crowd crowd;
    public final World world;
    public final List<Machine> far;
    private final List<Bottleneck> uplinks = new ArrayList<>();

    public Sites(Path directory, int size, Duration buffer) {
        this(directory, size, 2, buffer);
    }

    /** Forms the cluster. The uplinks have no limit yet. */
    public Sites(Path directory, int size, int count, Duration buffer) {
        crowd = new Crowd(directory, size, count);
        world = crowd.world;
        far = world.machines.stream()
                .filter(machine -> (count == 2 ? machine.number : machine.number % count) % 3 == 2)
                .toList();
        if (count == 2) {
            world.machines.forEach(machine -> world.links.assignRegion(machine.address, far.contains(machine) ? 1 : 0));
        }
        for (int site = 0; site < count; site++) {
            uplinks.add(new Bottleneck(world.time, buffer));
            world.links.setUplink(site, uplinks.get(site));
        }
        world.onPacket = (from, to, bytes) -> {
            if (world.links.regionOf(from) != world.links.regionOf(to)) {
                uplinks.get(world.links.regionOf(from)).enqueue(bytes);
            }
        };
        world.machines.forEach(Machine::start);
        crowd.awaitWhole(Duration.ofMinutes(3));
        world.run(LINKS_OF_START_CLOSED);
    }

    public void limit(double kbitPerSecond) {
        uplinks.forEach(uplink -> uplink.setRate(kbitPerSecond * 125));
    }

    /** Sets the round trip between the sites, and the share of their packets that is lost. */
    public void stretch(Duration roundTrip, double loss) {
        world.network.pipelined = true;
        Duration near = roundTrip.dividedBy(20);
        world.links.everywhere(link -> link.delay().compareTo(near) < 0
                ? link
                : new Link(roundTrip.dividedBy(2), near, loss, link.duplicates(), link.cut()));
    }

    /** Returns the bytes that all uplinks have been offered. */
    long offered() {
        return uplinks.stream().mapToLong(Bottleneck::offered).sum();
    }

    /** Writes one small row in each second, and returns the mean kbit/s that an uplink is offered meanwhile. */
    public double writeFor(int seconds) {
        long before = offered();
        for (int i = 0; i < seconds; i++) {
            crowd.insert(crowd.draw(1).get(0));
            world.run(Duration.ofSeconds(1));
        }
        return (offered() - before) / 125.0 / uplinks.size() / seconds;
    }

    @Override
    public void close() {
        crowd.close();
    }
}
