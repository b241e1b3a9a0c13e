package dev.corrosion.node.members;

import dev.corrosion.internal.AddressText;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns when the node is alone because no seed node answers. Event loop only. */
final class BootstrapCheck {

    /** How long a node may be alone before it probes the seed nodes: others are often started at the same time. */
    private static final long PATIENCE = Duration.ofSeconds(8).toNanos();

    private static final Duration START_STEP = Duration.ofMillis(1500);

    /** A seed node that many others dial at once answers late. */
    private static final long ANSWER = Duration.ofSeconds(5).toNanos();

    /** Probe interval. */
    private static final long INTERVAL = Duration.ofSeconds(10).toNanos();

    /** Addresses named in a warning. */
    private static final int MAX_NAMED = 5;

    private final EventLoop loop;
    private final Transport transport;
    private final SeedResolver seeds;
    private final ActiveWarnings warnings;
    private final ConnectivityWarnings.Members members;
    private long aloneSince;
    private long lastAsked;
    private long lastAnswered;
    private volatile boolean isOnlySeed;
    private volatile boolean askedAtStart;
    private volatile boolean answeredAtStart;

    BootstrapCheck(
            EventLoop loop,
            Transport transport,
            SeedResolver seeds,
            ActiveWarnings warnings,
            ConnectivityWarnings.Members members) {
        this.loop = loop;
        this.transport = transport;
        this.seeds = seeds;
        this.warnings = warnings;
        this.members = members;
        this.aloneSince = loop.now();
        this.lastAsked = aloneSince - INTERVAL;
        this.lastAnswered = aloneSince;
    }

    /**
     * Probes the seed nodes if that is due. Called every few seconds.
     *
     * @param alone whether no other member is alive
     */
    void check(boolean alone) {
        long now = loop.now();
        if (!alone) {
            aloneSince = now;
            isOnlySeed = false;
            warnings.end(this);
        } else if (!seeds.isEmpty() && now - aloneSince >= PATIENCE && now - lastAsked >= INTERVAL) {
            lastAsked = now;
            ask(seeds.found(), now);
        }
    }

    /** Asks twice whether the seed nodes are absent or slow. Without load, that ends before the search of a new node does. */
    void start() {
        loop.schedule(START_STEP, () -> {
            askAtStart();
            loop.schedule(START_STEP, () -> {
                askAtStart();
                loop.schedule(START_STEP, () -> askedAtStart = true);
            });
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    private void askAtStart() {
        if (!answeredAtStart && members.all().stream().noneMatch(MemberRecord::isPresent)) {
            for (InetSocketAddress seed : seeds.addresses()) {
                transport.probe(seed, Duration.ofNanos(ANSWER)).thenAccept(contact -> {
                    if (contact == Contact.ANSWERED) {
                        answeredAtStart = true;
                    }
                });
            }
        }
    }

    /** Returns whether a seed node answered while this node was looking for its first member, or has not had the time. */
    boolean mayRun() {
        return answeredAtStart || !askedAtStart;
    }

    /** Returns whether there are seed nodes that the last probe did not find to be this node. Any thread. */
    boolean hasOtherSeeds() {
        return !seeds.isEmpty() && !isOnlySeed;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    private void ask(SeedResolver.Found found, long asked) {
        Duration patience = Duration.ofNanos((long) (ANSWER * members.lag()));
        List<CompletableFuture<Contact>> answers = found.addresses().stream()
                .map(address -> transport.probe(address, patience))
                .toList();
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> loop.execute(() -> {
                    isOnlySeed = !answers.isEmpty()
                            && found.unknown().isEmpty()
                            && answers.stream().allMatch(answer -> answer.join() == Contact.SELF);
                    List<InetSocketAddress> silent = new ArrayList<>();
                    for (int i = 0; i < answers.size(); i++) {
                        Contact contact = answers.get(i).join();
                        if (contact == Contact.ANSWERED) {
                            lastAnswered = loop.now();
                            warnings.end(this); // a seed node that refuses this node says why itself
                            return;
                        }
                        if (contact == Contact.SILENT) {
                            silent.add(found.addresses().get(i));
                        }
                    }
                    conclude(silent, found.unknown(), asked);
                }));
    }

    private void conclude(List<InetSocketAddress> silent, List<String> unknown, long asked) {
        if (silent.isEmpty() && unknown.isEmpty()) {
            warnings.end(this); // all seed addresses belong to this node
        } else if (asked - aloneSince >= PATIENCE && asked - lastAnswered > 0) {
            List<String> named = Stream.concat(
                            silent.stream().map(AddressText::numeric),
                            unknown.stream().map(name -> name + " (the name cannot be resolved)"))
                    .toList();
            warnings.begin(
                    this,
                    "this node is alone: no seed node answers at "
                            + named.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                            + (named.size() > MAX_NAMED ? " and " + (named.size() - MAX_NAMED) + " more" : "")
                            + ". It keeps trying. Check "
                            + (seeds.listsHolders() ? "corrosion.database.port" : "corrosion.cluster.bootstrap")
                            + ", whether nodes run there, and whether"
                            + " the firewalls allow UDP packets to and from these ports. " + Transport.PACKET_SIZE);
        }
    }
}
