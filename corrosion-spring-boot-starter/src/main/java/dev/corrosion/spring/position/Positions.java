package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PositionSupport;
import dev.corrosion.spring.position.ClusterKeys.ClusterKey;
import dev.corrosion.spring.position.Position.Write;
import dev.corrosion.spring.position.PositionCodec.Content;
import dev.corrosion.spring.position.PositionCodec.Sender;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The positions of a process: it remembers them, gives them to calls and responses, and waits for those of requests. No request is
 * followed through threads, so a call or response also names recent writes for other clients. Thread-safe.
 */
public final class Positions implements AutoCloseable {

    public static final String HEADER = "Corrosion-Position";
    public static final String COOKIE = "CORROSION_POSITION";

    /** Longest wait of a request. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** For a node that is closed during a wait, or an agent that does not answer. */
    private static final Duration GRACE = Duration.ofMillis(50);

    /** How long calls share a text. It must be shorter than the transit time of {@link PositionCodec}. */
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Encoded(
            PositionMemory memory, long at, @Nullable String text) {}

    private record Decoded(String text, Content content) {}

    private final AtomicReference<PositionMemory> memory = new AtomicReference<>(PositionMemory.EMPTY);
    private final Map<Integer, Database> databases = new HashMap<>();
    private final Disposable.Composite subscriptions = Disposables.composite();
    private final WaitCounts counts = new WaitCounts();
    private final PositionCodec codec;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final Duration timeout;
    private volatile ClusterKeys keys = ClusterKeys.NONE;
    private volatile @Nullable Encoded lastSent;
    private volatile @Nullable Decoded lastReceived;

    /** The ID of the global node, and when it was first seen. Only the subscription to its members uses them. */
    private @Nullable ActorId self;

    private Instant startedAt = Instant.EPOCH;

    /** @param declaring the database in which the application declares tables, if it does */
    public Positions(Corrosion global, Map<String, Corrosion> named, @Nullable Corrosion declaring, Duration timeout) {
        this(global, named, declaring, timeout, InstantSource.system(), System::nanoTime);
    }

    Positions(
            Corrosion global,
            Map<String, Corrosion> named,
            @Nullable Corrosion declaring,
            Duration timeout,
            InstantSource clock,
            LongSupplier nanos) {
        this.codec = new PositionCodec(clock);
        this.clock = clock;
        this.nanos = nanos;
        this.timeout = timeout;
        // All applications hold the global database, so each can check a position before it passes that on.
        add("", global, global.equals(declaring), members -> updateKeys(global.actorId(), members));
        named.forEach((name, node) -> add(name, node, node.equals(declaring), members -> {}));
    }

    private void add(String name, Corrosion node, boolean isUsed, Consumer<List<Member>> onMembers) {
        NodeInternals support = NodeInternals.of(node);
        if (support.isLocal() || support.agent().isPresent()) {
            CRC32 checksum = new CRC32();
            checksum.update(name.getBytes(StandardCharsets.UTF_8));
            Database database = new Database((int) checksum.getValue(), new DatabaseWaits(support, timeout), isUsed);
            databases.put(database.number, database);
            support.observe(database);
            subscriptions.add(node.members()
                    .doOnNext(onMembers.andThen(database.waits::membersChanged))
                    .retryWhen(
                            Retry.backoff(Long.MAX_VALUE, Duration.ofSeconds(1)).maxBackoff(Position.LIFETIME))
                    .subscribe());
        }
    }

    private void updateKeys(ActorId actor, List<Member> members) {
        if (!actor.equals(self)) {
            self = actor;
            startedAt = clock.instant();
        }
        keys = ClusterKeys.of(actor, startedAt, members);
        lastSent = null;
    }

    /** Returns the value of {@link #HEADER} for a call of an instance in the catalogue, or null if there is nothing to wait for. */
    @SuppressWarnings("ReferenceEquality") // this runs for each call, and an equal memory only costs a new text
    public @Nullable String forCall() {
        PositionMemory known = memory();
        if (known == PositionMemory.EMPTY) {
            return null;
        }
        long now = nanos.getAsLong();
        Encoded sent = lastSent;
        if (sent == null || sent.memory() != known || now - sent.at() > REUSE_NANOS) {
            sent = new Encoded(known, now, encode(Sender.APPLICATION, known.forCalls(now), now));
            lastSent = sent;
        }
        return sent.text();
    }

    /** Remembers the value of {@link #HEADER} in the response to a call. */
    public void returned(@Nullable String header) {
        if (header != null) {
            long now = nanos.getAsLong();
            Position position = codec.decode(header, keys, now).position();
            memory.updateAndGet(known -> known.withReturned(position, now));
        }
    }

    /**
     * What a request has brought.
     *
     * @param position what it waits for
     * @param kept the part that its client loses unless the response repeats it
     */
    record Received(Position position, Position kept) {
        static final Received NONE = new Received(Position.NONE, Position.NONE);
    }

    /** Remembers the header and the cookie of a request. */
    Received received(@Nullable String header, @Nullable String cookie) {
        if (header == null && cookie == null) {
            return Received.NONE;
        }
        long now = nanos.getAsLong();
        Position all = Position.NONE;
        Position kept = Position.NONE;
        for (Content content : List.of(remember(header, now), remember(cookie, now))) {
            all = all.followedBy(content.position(), now);
            kept = content.sender() == Sender.CLIENT ? kept.followedBy(content.position(), now) : kept;
        }
        return new Received(all, kept);
    }

    private Content remember(@Nullable String text, long now) {
        if (text == null) {
            return Content.NONE;
        }
        Decoded last = lastReceived;
        if (last != null && last.text().equals(text)) {
            return last.content();
        }
        Content content = codec.decode(text, keys, now);
        if (!content.position().isEmpty()) {
            memory.updateAndGet(known -> known.withReceived(content.position(), now));
            lastReceived = new Decoded(text, content);
        }
        return content;
    }

    /** Returns an object that is replaced whenever the result of {@link #forResponse} may gain a write. */
    PositionMemory memory() {
        return Objects.requireNonNull(memory.get());
    }

    /**
     * Returns the text for header and cookie, or null if this process has nothing to add.
     *
     * @param present the header that the response already has, as when a gateway has copied it
     */
    @Nullable String forResponse(Received request, @Nullable String present) {
        long now = nanos.getAsLong();
        Position position = memory().forResponses(now);
        if (position.isEmpty()) {
            return null;
        }
        if (present != null) {
            position = position.followedBy(codec.decode(present, keys, now).position(), now);
        }
        return encode(Sender.CLIENT, position.followedBy(request.kept(), now), now);
    }

    private @Nullable String encode(Sender sender, Position position, long now) {
        ClusterKey key = keys.forSending();
        return key == null || position.isEmpty() ? null : codec.encode(new Content(sender, position), key, now);
    }

    /** Begins to wait for the writes to databases that the application uses. Returns null if it has them all. */
    @Nullable Mono<Void> await(Position position) {
        List<CompletableFuture<Boolean>> pending = new ArrayList<>(0);
        for (Write write : position.writes()) {
            Database database = databases.get(write.database());
            if (database != null && database.isUsed) {
                CompletableFuture<Boolean> wait = database.waits.await(write);
                if (!wait.getNow(false)) {
                    pending.add(wait);
                }
            }
        }
        if (pending.isEmpty()) {
            return null;
        }
        long start = nanos.getAsLong();
        CompletableFuture<Boolean> all = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApply(ended -> pending.stream().allMatch(CompletableFuture::join));
        return Mono.fromFuture(all, true)
                .timeout(timeout.plus(GRACE), Mono.just(false))
                .doOnNext(completed -> counts.ended(completed, nanos.getAsLong() - start))
                .then();
    }

    public WaitCounts counts() {
        return counts;
    }

    @Override
    public void close() {
        subscriptions.dispose();
    }

    private final class Database implements PositionSupport.Observer {

        private final int number;
        private final DatabaseWaits waits;
        private volatile boolean isUsed;
        private volatile @Nullable CompletableFuture<?> firstWait;

        Database(int number, DatabaseWaits waits, boolean isUsed) {
            this.number = number;
            this.waits = waits;
            this.isUsed = isUsed;
            this.firstWait = isUsed ? CompletableFuture.completedFuture(true) : null;
        }

        /** Requests have not waited until the application's first SQL, so that waits in their place. */
        @Override
        public CompletableFuture<?> beforeSql() {
            CompletableFuture<?> wait = firstWait;
            return wait != null ? wait : beginFirstWait();
        }

        private synchronized CompletableFuture<?> beginFirstWait() {
            CompletableFuture<?> wait = firstWait;
            if (wait == null) {
                isUsed = true; // first, so that a request either waits itself or is among the received ones
                Mono<Void> received = await(memory().received().followedBy(Position.NONE, nanos.getAsLong()));
                wait = received == null ? CompletableFuture.completedFuture(true) : received.toFuture();
                firstWait = wait;
            }
            return wait;
        }

        @Override
        public void written(ActorId actor, long version) {
            long now = nanos.getAsLong();
            Position added =
                    new Position(List.of(new Write(number, actor, version, now + Position.LIFETIME.toNanos())));
            memory.updateAndGet(known -> known.withOwn(added, now));
        }
    }
}
