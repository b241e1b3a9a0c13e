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
import org.springframework.http.ResponseCookie;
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

    /** Writes that a request waits for: the cookies of writers add to a full position. */
    private static final int MAX_AWAITED =
            Position.MAX_WRITES + PositionCookies.MAX_WRITERS * PositionCookies.MAX_WRITES;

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

    /** Tells the cookie of this process from those of others, also of the same agent or checkpoint. */
    private volatile int writer;

    private volatile long presentMembers;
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
        this.codec = new PositionCodec();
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
            Database database =
                    new Database((int) checksum.getValue(), new DatabaseWaits(support, timeout, nanos), isUsed);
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
            writer = codec.randomNumber(nanos.getAsLong());
            startedAt = clock.instant();
        }
        presentMembers = members.stream().filter(Member::isPresent).count();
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
            sent = new Encoded(known, now, encodeForCalls(known.forCalls(now), now));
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

    /** Returns whether a cookie, given as its name, an equals sign and its value, has a position. */
    public static boolean isCookie(String pair) {
        return PositionCookies.isLine(pair);
    }

    /**
     * What a request has brought.
     *
     * @param position what it waits for
     * @param kept the part that its client loses unless the response repeats it
     * @param writers names of its cookies of writers
     */
    record Received(Position position, Position kept, List<String> writers) {
        static final Received NONE = new Received(Position.NONE, Position.NONE, List.of());
    }

    /**
     * Remembers the positions of a request.
     *
     * @param headers values of {@link #HEADER}, each of which may be a list
     * @param cookies those with {@linkplain PositionCookies#isName our names}
     */
    Received received(List<String> headers, Map<String, String> cookies) {
        if (headers.isEmpty() && cookies.isEmpty()) {
            return Received.NONE;
        }
        List<String> texts = new ArrayList<>(2);
        for (String header : headers) {
            for (String text : header.split(",", PositionCookies.MAX_READ)) {
                texts.add(text.strip());
            }
        }
        String common = cookies.get(COOKIE);
        if (common != null) {
            texts.add(common);
        }
        List<String> writers = new ArrayList<>(0);
        cookies.forEach((name, text) -> {
            if (!name.equals(COOKIE)) {
                writers.add(name);
                texts.add(text);
            }
        });
        long now = nanos.getAsLong();
        Position all = Position.NONE;
        Position kept = Position.NONE;
        for (int i = 0; i < Math.min(texts.size(), PositionCookies.MAX_READ); i++) {
            Content content = remember(texts.get(i), now);
            all = all.followedBy(content.position(), now, MAX_AWAITED);
            kept = content.sender() == Sender.CLIENT ? kept.followedBy(content.position(), now) : kept;
        }
        return new Received(all, kept, writers);
    }

    private Content remember(String text, long now) {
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

    /** Returns whether {@link #forResponse} may have something to add. */
    boolean hasRecentWrites() {
        PositionMemory known = memory();
        return known.own().hasUnexpired(nanos) || known.returned().hasUnexpired(nanos);
    }

    /**
     * The position of a response.
     *
     * @param all for the header and the common cookie
     * @param writer name of the writer's cookie
     * @param latest for that cookie
     */
    record Given(String all, String writer, String latest) {

        List<ResponseCookie> cookies(boolean secure) {
            return List.of(
                    PositionCookies.of(COOKIE, all, secure).build(),
                    PositionCookies.of(writer, latest, secure).build());
        }
    }

    /**
     * Returns null if this process has nothing to add.
     *
     * @param present the header that the response already has, as when a gateway has copied it
     */
    @Nullable Given forResponse(Received request, @Nullable String present) {
        long now = nanos.getAsLong();
        PositionMemory known = memory();
        Position recent = known.forResponses(now);
        ClusterKey key = keys.forSending();
        if (recent.isEmpty() || key == null) {
            return null;
        }
        Position all = present == null
                ? recent
                : recent.followedBy(codec.decode(present, keys, now).position(), now);
        Position latest = recent.followedBy(Position.NONE, now, PositionCookies.MAX_WRITES);
        boolean isCrowded = known.forCalls(now).writes().size() == Position.MAX_WRITES;
        return new Given(
                codec.encode(new Content(Sender.CLIENT, all.followedBy(request.kept(), now)), key, now),
                PositionCookies.nameOf(writer, request.writers(), isCrowded, presentMembers),
                codec.encode(new Content(Sender.CLIENT, latest), key, now));
    }

    private @Nullable String encodeForCalls(Position position, long now) {
        ClusterKey key = keys.forSending();
        return key == null || position.isEmpty()
                ? null
                : codec.encode(new Content(Sender.APPLICATION, position), key, now);
    }

    /**
     * Begins the wait of a request. Returns null if it may go on.
     *
     * <p>A page on another origin sends no cookies unless it asks for that. Its last write is probably among those that the node has
     * received, since these were sent before the page got its answer. A preflight runs no code of the application.
     */
    @Nullable Mono<Void> await(Received request, boolean isCrossOrigin, String method) {
        if (!request.position().isEmpty()) {
            return untilEnded(waitsFor(request.position()));
        } else if (!isCrossOrigin || method.equals("OPTIONS") || keys.forSending() == null) {
            return null;
        }
        List<CompletableFuture<Boolean>> pending = new ArrayList<>(0);
        for (Database database : databases.values()) {
            database.hasCrossOriginRequests = true; // first, so that the request waits or the first SQL does
            if (database.isUsed) {
                addUnlessApplied(pending, database.waits.awaitReceived());
            }
        }
        return untilEnded(pending);
    }

    /** Begins to wait for the writes to databases that the application uses. */
    private List<CompletableFuture<Boolean>> waitsFor(Position position) {
        List<CompletableFuture<Boolean>> pending = new ArrayList<>(0);
        for (Write write : position.writes()) {
            Database database = databases.get(write.database());
            if (database != null && database.isUsed) {
                addUnlessApplied(pending, database.waits.await(write.actor(), write.version()));
            }
        }
        return pending;
    }

    private static void addUnlessApplied(List<CompletableFuture<Boolean>> pending, CompletableFuture<Boolean> wait) {
        if (!wait.getNow(false)) {
            pending.add(wait);
        }
    }

    private @Nullable Mono<Void> untilEnded(List<CompletableFuture<Boolean>> pending) {
        if (pending.isEmpty()) {
            return null;
        }
        long start = nanos.getAsLong();
        return Mono.fromFuture(DatabaseWaits.all(pending), true)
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
        private volatile boolean hasCrossOriginRequests;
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
                List<CompletableFuture<Boolean>> pending =
                        waitsFor(memory().received().followedBy(Position.NONE, nanos.getAsLong()));
                if (hasCrossOriginRequests) {
                    addUnlessApplied(pending, waits.awaitReceived());
                }
                Mono<Void> received = untilEnded(pending);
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
