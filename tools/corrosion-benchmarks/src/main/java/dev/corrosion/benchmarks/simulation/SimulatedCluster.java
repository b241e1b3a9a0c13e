package dev.corrosion.benchmarks.simulation;

import dev.corrosion.ActorId;
import dev.corrosion.broadcast.Broadcast;
import dev.corrosion.broadcast.BroadcastEffect;
import dev.corrosion.broadcast.BroadcastEvent;
import dev.corrosion.broadcast.BroadcastOptions;
import dev.corrosion.broadcast.BroadcastPeer;
import dev.corrosion.broadcast.Region;
import dev.corrosion.broadcast.Routes;
import dev.corrosion.broadcast.Topology;
import dev.corrosion.crdt.Change;
import dev.corrosion.membership.RegionOptions;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.simulation.VirtualTime;
import dev.corrosion.sync.SyncEffect;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.sync.SyncScheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Cluster of nodes that run the dissemination protocol, with a simulated network, clock and faults. */
final class SimulatedCluster {

    static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    static final int COMMITS_PER_SECOND = 200;

    /** Maximum time until all nodes have noticed a crash or restart. */
    static final long NOTICED_AFTER = 8 * SECOND;

    private static final long NOTICED_FIRST = 2 * SECOND;
    private static final long SETTLE = 3 * SECOND;
    private static final int PAYLOAD_BYTES = 100;

    /** Node with its protocol state machine and its view of the cluster. */
    private final class Node {
        private final BroadcastPeer place;
        private final int region;
        private Broadcast machine;
        private SyncScheduler scheduler;
        private Topology view;
        private int[] noticed = new int[0];
        private int run;
        private boolean up = true;

        Node(BroadcastPeer place, int region, Topology view) {
            this.place = place;
            this.region = region;
            this.view = view;
            this.machine = machine();
            this.scheduler = scheduler();
        }

        /** The scheduler is never started, so it only requests announced versions. */
        private SyncScheduler scheduler() {
            return new SyncScheduler(place.id(), Duration.ZERO, random, id -> machine.isKnown(id), peer -> false);
        }

        private Broadcast machine() {
            return new Broadcast(place.id(), broadcastOptions, this::holds);
        }

        private boolean holds(ActorId actor, long version) {
            return record.holds(SimulatedCluster.index(actor), index());
        }

        private int index() {
            return place.address().getPort() - 1;
        }
    }

    private final SimulateOptions options;
    private final BroadcastOptions broadcastOptions;
    private final WorldMap map;
    private final Random random;
    private final VirtualTime time = new VirtualTime();
    private final Map<Region, Region> interned = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();
    private final SimulatedLinks links = new SimulatedLinks();
    private final DeliveryRecord record;
    private @Nullable FoundRegions found;
    private Topology present;

    SimulatedCluster(SimulateOptions options, BroadcastOptions broadcastOptions) {
        this(options, broadcastOptions, WorldMap.load(options.regions()));
    }

    SimulatedCluster(SimulateOptions options, BroadcastOptions broadcastOptions, WorldMap map) {
        this.options = options;
        this.broadcastOptions = broadcastOptions;
        this.map = map;
        this.random = new Random(options.seed());
        this.record = new DeliveryRecord(options.nodes());
        List<BroadcastPeer> places = new ArrayList<>();
        int[] regions = new int[options.nodes()];
        for (int i = 0; i < options.nodes(); i++) {
            regions[i] = map.draw(random);
            ActorId id = new ActorId(new UUID(random.nextLong(), i));
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), i + 1);
            places.add(new BroadcastPeer(id, address, map.name(regions[i])));
        }
        if (options.radius() == 0) {
            places.replaceAll(place -> new BroadcastPeer(place.id(), place.address(), ""));
        } else if (options.radius() > 0) {
            RegionOptions finding = RegionOptions.DEFAULT.withRadius(Duration.ofMillis(options.radius()));
            FoundRegions names = new FoundRegions(map, places, regions, finding, random).run();
            places.replaceAll(place -> new BroadcastPeer(place.id(), place.address(), names.name(index(place.id()))));
            found = names;
        }
        this.present = Topology.empty(broadcastOptions).of(places);
        for (int i = 0; i < options.nodes(); i++) {
            Node node = new Node(places.get(i), regions[i], present);
            nodes.add(node);
            present.routesOf(node.place.id()).peers().forEach(peer -> links.keep(node.index(), index(peer.id())));
            showView(node);
        }
    }

    /** Runs the commits and faults, and continues until no messages are pending. */
    DeliveryRecord run() {
        return run(COMMITS_PER_SECOND);
    }

    DeliveryRecord run(int commitsPerSecond) {
        long load = options.changes() * SECOND / commitsPerSecond;
        List<Node> victims = new ArrayList<>(nodes);
        Collections.shuffle(victims, random);
        for (int i = 0; i < options.crashes() + options.restarts(); i++) {
            Node victim = victims.get(i);
            boolean returns = i >= options.crashes();
            time.schedule((long) (random.nextDouble() * load), () -> crash(victim, returns));
        }
        for (Node node : nodes.subList(0, options.changes())) {
            time.schedule((long) (random.nextDouble() * load), () -> commit(node));
        }
        time.runUntil(load + NOTICED_AFTER + SETTLE);
        record.finished(load);
        return record;
    }

    /**
     * Simulates anti-entropy: in each round, every live node fetches all missing changes from a random live node.
     *
     * @return number of rounds until no changes were missing
     */
    int repair() {
        List<Integer> living = new ArrayList<>();
        nodes.stream().filter(node -> node.up).forEach(node -> living.add(node.index()));
        int rounds = 0;
        while (record.isMissingAt(living) && rounds < 100) {
            for (int node : living) {
                record.copy(living.get(random.nextInt(living.size())), node);
            }
            rounds++;
        }
        return rounds;
    }

    private static int index(ActorId id) {
        return (int) id.value().getLeastSignificantBits();
    }

    private void commit(Node node) {
        if (!node.up) {
            return;
        }
        ActorId id = node.place.id();
        Change change = new Change("t", new byte[] {1, 9, 1}, "c", "x".repeat(PAYLOAD_BYTES), 1, 1, id, 1, 0, "0");
        record.committed(node.index(), time.now());
        handle(node, new BroadcastEvent.Committed(new VersionPart(id, 1, 0, 0, true, List.of(change))));
    }

    private void crash(Node node, boolean returns) {
        node.up = false;
        links.closeAllOf(node.index());
        node.run++;
        present = present.without(node.place, this::intern);
        record.down(node.index(), time.now());
        tellOthers(node);
        if (returns) {
            time.schedule(SECOND + (long) (random.nextDouble() * 4 * SECOND), () -> restart(node));
        }
    }

    private void restart(Node node) {
        node.up = true;
        links.closeAllOf(node.index());
        node.run++;
        present = present.with(node.place, this::intern);
        node.view = present;
        node.machine = node.machine();
        node.scheduler = node.scheduler();
        node.noticed = new int[nodes.size()];
        for (Node other : nodes) {
            node.noticed[other.index()] = other.run;
        }
        record.up(node.index(), time.now());
        showView(node);
        tellOthers(node);
    }

    private void tellOthers(Node about) {
        int run = about.run;
        for (Node observer : nodes) {
            if (observer != about) {
                long delay = NOTICED_FIRST + (long) (random.nextDouble() * (NOTICED_AFTER - NOTICED_FIRST));
                time.schedule(delay, () -> notice(observer, about, run));
            }
        }
    }

    /** Later runs take precedence, like higher incarnations in membership. */
    private void notice(Node observer, Node about, int run) {
        if (!observer.up) {
            return;
        }
        if (observer.noticed.length == 0) {
            observer.noticed = new int[nodes.size()];
        }
        if (observer.noticed[about.index()] >= run) {
            return;
        }
        observer.noticed[about.index()] = run;
        boolean alive = run % 2 == 0;
        observer.view = alive
                ? observer.view.with(about.place, this::intern)
                : observer.view.without(about.place, this::intern);
        showView(observer);
    }

    private Region intern(Region region) {
        Region known = interned.putIfAbsent(region, region);
        return known == null ? region : known;
    }

    private void showView(Node node) {
        Routes routes = node.view.routesOf(node.place.id());
        handle(node, new BroadcastEvent.ViewChanged(routes));
        handle(node, new SyncEvent.RegionsChanged(routes::isFar));
    }

    private void handle(Node node, SyncEvent event) {
        for (SyncEffect effect : node.scheduler.on(event, time.now())) {
            if (effect instanceof SyncEffect.Request request) {
                send(node, new BroadcastEffect.Send(request.versions(), List.of(request.address())));
            } else if (effect instanceof SyncEffect.StartTimer timer) {
                later(node, timer.delay(), () -> handle(node, timer.event()));
            }
        }
    }

    private void later(Node node, Duration delay, Runnable task) {
        int run = node.run;
        time.schedule(delay.toNanos(), () -> {
            if (node.run == run) {
                task.run();
            }
        });
    }

    private void handle(Node node, BroadcastEvent event) {
        for (BroadcastEffect effect : node.machine.on(event, time.now())) {
            if (effect instanceof BroadcastEffect.Send send) {
                send(node, send);
            } else if (effect instanceof BroadcastEffect.Deliver deliver) {
                delivered(node, deliver);
            } else if (effect instanceof BroadcastEffect.StartTimer timer) {
                later(node, timer.delay(), () -> handle(node, new BroadcastEvent.Tick()));
            } else if (effect instanceof BroadcastEffect.Report report) {
                handle(node, report.event());
            } else if (effect instanceof BroadcastEffect.FlushSoon) {
                handle(node, new BroadcastEvent.Flush());
            }
        }
    }

    private void delivered(Node node, BroadcastEffect.Deliver deliver) {
        if (deliver.message() instanceof Changes changes) {
            int from = index(deliver.from());
            for (VersionPart part : changes.parts()) {
                record.delivered(index(part.actor()), node.index(), from, time.now());
            }
        }
    }

    private void send(Node from, BroadcastEffect.Send send) {
        Message message = send.message();
        record.sent(from.index(), message, send.to().size());
        for (InetSocketAddress address : send.to()) {
            Node to = nodes.get(address.getPort() - 1);
            if (message instanceof Changes changes) {
                record.carried(changes.parts().size(), map.rttMillis(from.region, to.region));
            }
            if (options.loss() == 0 || random.nextDouble() >= options.loss()) {
                long handshake = links.await(
                        from.index(), to.index(), map.rttMillis(from.region, to.region) * MILLISECOND, time.now());
                time.schedule(handshake + map.delay(from.region, to.region, random), () -> arrive(from, to, message));
            }
        }
    }

    private void arrive(Node from, Node to, Message message) {
        if (to.up) {
            handle(to, new BroadcastEvent.Received(from.place.id(), from.place.address(), message));
        }
    }

    SimulatedLinks links() {
        return links;
    }

    /** Returns the detected regions if none were configured. */
    Optional<FoundRegions> found() {
        return Optional.ofNullable(found);
    }

    /** Returns the number of nodes in each region of the map. */
    int[] sizes() {
        int[] sizes = new int[map.size()];
        nodes.forEach(node -> sizes[node.region]++);
        return sizes;
    }

    /** Returns the cluster of the database that the nodes of one region hold. */
    SimulatedCluster regional(int region) {
        int holders = sizes()[region];
        SimulateOptions same = new SimulateOptions(
                holders, options.regions(), options.loss(), 0, 0, options.seed(), holders, options.radius());
        return new SimulatedCluster(same, broadcastOptions, map.only(region));
    }

    /** Returns a description of the number of nodes per region. */
    String regions() {
        int[] sizes = sizes();
        return map.size() + ", with " + Arrays.stream(sizes).min().orElse(0) + " to "
                + Arrays.stream(sizes).max().orElse(0) + " nodes";
    }
}
