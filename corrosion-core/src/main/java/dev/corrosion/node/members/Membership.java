package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.membership.RoundTrips;
import dev.corrosion.membership.Swim;
import dev.corrosion.membership.SwimConfig;
import dev.corrosion.membership.SwimEffect;
import dev.corrosion.membership.SwimEvent;
import dev.corrosion.membership.SwimTimer;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.Neighbourhood;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.runtime.SeedView;
import dev.corrosion.node.runtime.SingleReplyExchange;
import dev.corrosion.node.runtime.Timers;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** Runs the SWIM state machine on the event loop, carries out its effects, and publishes the members. */
public final class Membership implements MemberView {

    private static final QueuedLog log = new QueuedLog(Membership.class);

    /** Log lines about state changes in each {@link RateLimitedLog#QUIET}: enough for a large cluster that starts. */
    static final int MAX_LINES = 1000;

    private final EventLoop loop;
    private final Transport transport;
    private final MemberStoreWriter journal;
    private final SeedResolver seeds;
    private final SeedWatch seedWatch;
    private final NodeCounters counters;
    private final Clock clock;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Swim swim;
    private final Timers<SwimTimer> timers;
    private final IdentityConflict conflict;
    private final NeighbourLinks links;
    private final SenderCheck senders;
    private final Strangers strangers;
    private final MemberRuns runs;
    private final MembershipInbox inbox;
    private final ConnectivityWarnings connectivity;
    private final RateLimitedLog lines;

    /** Members shown by {@link #members} and {@link #published}, updated with each effect of the state machine. */
    private final MemberList shown = new MemberList();

    private final List<SwimEffect.MemberChanged> untold = new ArrayList<>();

    /** Initially true, so that an empty list is published once. */
    private boolean stale = true;

    private final Sinks.Many<List<Member>> published = Sinks.many().replay().latest();
    private volatile List<MemberRecord> members = List.of();
    private volatile List<Member> view = List.of();
    private volatile MemberRecord self;
    private volatile MemberRuns.@Nullable Listener copies;

    /**
     * @param isNew whether the database has not completed its first copy
     * @param stored called on the writer thread after changes of the membership have been written to {@link MemberStore}
     */
    public Membership(
            NodeContext context, SeedResolver seeds, List<MemberRecord> remembered, boolean isNew, Runnable stored) {
        this.loop = context.loop();
        this.transport = context.transport();
        this.journal = new MemberStoreWriter(loop, context.database(), context.self(), stored, this::healthMultiplier);
        this.seeds = seeds;
        this.timers = new Timers<>(loop, timer -> handle(new SwimEvent.TimerFired(timer)));
        this.conflict = new IdentityConflict(context.self());
        this.counters = context.counters();
        this.clock = context.clock();
        IncarnationCheck plausible = new IncarnationCheck(clock);
        this.self = MemberRuns.begin(context, remembered, plausible);
        this.runs = new MemberRuns(
                self,
                context.replica().own().started(self.startedAt()),
                remembered.stream().filter(plausible::isTrueOf).toList());
        this.inbox = new MembershipInbox(loop);
        this.connectivity = new ConnectivityWarnings(loop, clock, transport, seeds, new ConnectivityWarnings.Members() {
            @Override
            public @Nullable MemberRecord find(ActorId id) {
                return shown.find(id);
            }

            @Override
            public List<MemberRecord> all() {
                return members;
            }

            @Override
            public double lag() {
                return swim.lag();
            }

            @Override
            public CompletableFuture<?> ping(MemberRecord member) {
                SwimPacket ping = new SwimPacket(self, new SwimPacket.Ping(0, member.id()), List.of());
                return SingleReplyExchange.ask(transport, member.address(), ping);
            }
        });
        this.links = new NeighbourLinks(
                context.self(),
                loop,
                to -> transport.sendDatagram(
                        to, Wire.payload(new SwimPacket(self, new SwimPacket.Gossip(), List.of()))));
        this.lines = new RateLimitedLog(log, MAX_LINES, loop::now);
        this.senders = new SenderCheck(context, plausible, log);
        // The transport refuses nodes with another cluster ID. Each named database has an ID, so that proves less.
        boolean hasId = !context.options().cluster().id().isEmpty() && seeds.hasNames();
        this.strangers = new Strangers(
                context.self(),
                loop,
                shown,
                address -> hasId || seeds.isConfigured(address),
                id -> handle(new SwimEvent.Replaced(id)));
        listeners.add(strangers);
        this.seedWatch = new SeedWatch(context, seeds, shown, connectivity, strangers, this::handle, remembered, isNew);
        this.swim = new Swim(
                new SwimConfig(context.options().membership(), Transport.MAX_DATAGRAM_BYTES),
                self,
                to -> transport.roundTrip(to).map(Duration::toNanos).orElse(RoundTrips.UNKNOWN),
                context.host().newRandom());
    }

    /** Must be called before the transport delivers the first message. */
    public void reportCopiesTo(MemberRuns.Listener listener) {
        copies = listener;
    }

    /** Starts with the members stored by the previous run. */
    public void start(List<MemberRecord> remembered) {
        SwimEvent start = new SwimEvent.Start(seeds.update(remembered));
        loop.execute(() -> handle(start));
    }

    /** Completes after the start, when the view {@code corrosion_members} has this node or the write has failed. */
    public CompletableFuture<Void> started() {
        return journal.selfWritten().thenRunAsync(() -> {}, loop::execute);
    }

    /** Replaces the set of banned members: they are excluded, whatever other members say. */
    public void ban(Set<ActorId> ids) {
        loop.execute(() -> handle(new SwimEvent.Banned(ids)));
    }

    /** Passes on what the transport reports about its address and its links. Any thread. */
    public void submit(SwimEvent event) {
        loop.execute(() -> handle(event));
    }

    @Override
    public void announceWritable(boolean canWrite) {
        loop.execute(() -> handle(new SwimEvent.Writable(canWrite)));
    }

    /**
     * Leaves the cluster; completes when the messages have been sent.
     *
     * @param stopping whether a member is stopping too. This node will not hear it leave, and must not miss it after a restart
     */
    public CompletableFuture<Void> leave(Predicate<MemberRecord> stopping) {
        CompletableFuture<Void> left = new CompletableFuture<>();
        loop.execute(() -> {
            handle(new SwimEvent.Leave());
            members.stream()
                    .filter(stopping)
                    .forEach(member ->
                            journal.put(member.with(Member.State.LEFT), shown.software(member), clock.millis()));
            journal.flushAtOnce();
            published.tryEmitComplete();
            left.complete(null);
        });
        return left;
    }

    /** See {@link dev.corrosion.transport.TransportListener#accepts}. */
    public boolean accepts(InetSocketAddress address, ActorId node) {
        return strangers.accepts(address, node);
    }

    public void onDatagram(Peer from, byte[] payload) {
        if (!(Wire.decode(payload) instanceof SwimPacket packet)) {
            counters.messagesRejected.increment();
        } else if (senders.accepts(from, packet)
                && !inbox.offer(
                        from.actorId(), packet, () -> handle(new SwimEvent.PacketReceived(packet), from, packet))) {
            counters.messagesTurnedAway.increment();
        }
    }

    /** Answers a request for the full view. */
    public void onExchange(Peer from, PushPull view, ExchangeResponder responder) {
        answer(
                from,
                view,
                new SwimEvent.ViewRequested(view),
                responder,
                task -> inbox.offer(from.actorId(), view, task));
    }

    /** Answers a ping on a stream. */
    public void onExchange(Peer from, SwimPacket ping, ExchangeResponder responder) {
        answer(
                from,
                ping,
                new SwimEvent.StreamPinged(ping),
                responder,
                task -> inbox.offer(from.actorId(), ping, task));
    }

    private void answer(
            Peer from, Message question, SwimEvent event, ExchangeResponder responder, Predicate<Runnable> queue) {
        Runnable task = () -> {
            process(event, from, answer -> runs.complete(answer, question), responder);
            checkRuns(question, false);
            updateSoftware(from, question);
            flush();
        };
        if (!senders.accepts(from, question)) {
            responder.fail();
        } else if (!queue.test(task)) {
            counters.messagesTurnedAway.increment();
            responder.fail();
        }
    }

    @Override
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void addNeighbourListener(Consumer<Neighbourhood> listener) {
        links.addListener(listener);
    }

    @Override
    public double healthMultiplier() {
        return swim.healthMultiplier();
    }

    @Override
    public Neighbourhood neighbourhood() {
        return links.current();
    }

    @Override
    public List<MemberRecord> members() {
        return members;
    }

    @Override
    public Optional<MemberRecord> find(ActorId id) {
        return Optional.ofNullable(shown.find(id));
    }

    @Override
    public List<Member> view() {
        return view;
    }

    @Override
    public String region() {
        return self.region();
    }

    @Override
    public SeedView seeds() {
        return seedWatch;
    }

    /** See {@link dev.corrosion.internal.NodeFacts#isOnlySeed}. Any thread. */
    public boolean isOnlySeed() {
        return seeds.readyName().isEmpty()
                && !seedWatch.missesNodeWithData()
                && seeds.areAmong(transport.address(), List.of())
                && members().stream().noneMatch(MemberRecord::isPresent);
    }

    /** Emits the members now and on every change. */
    public Flux<List<Member>> changes(Scheduler subscribers) {
        return published.asFlux().onBackpressureLatest().publishOn(subscribers, 1);
    }

    /** Returns all members including this node, as the view {@code corrosion_members} has them. */
    public MemberRows rows() {
        return journal.rows();
    }

    /** Returns the warnings about unreachable members. Any thread, except for the callbacks on the event loop. */
    public ConnectivityWarnings connectivity() {
        return connectivity;
    }

    /** Returns the warnings about the other holders of a named database. Any thread. */
    public List<String> holderWarnings() {
        return seeds.warnings();
    }

    /** Returns a description of the problem if another live node has the identity of this one, which must keep it. */
    public Optional<String> identityConflict() {
        return conflict.describe(loop.now());
    }

    private void handle(SwimEvent event) {
        process(event, null, UnaryOperator.identity(), null);
        flush();
    }

    /** Handles the message of a peer. */
    private void handle(SwimEvent event, Peer from, Message message) {
        process(event, from, UnaryOperator.identity(), null);
        checkRuns(message, event instanceof SwimEvent.ViewReceived);
        updateSoftware(from, message);
        flush();
        listeners.forEach(listener -> listener.heard(from));
        if (event instanceof SwimEvent.ViewReceived) {
            listeners.forEach(Listener::viewReceived);
        }
    }

    /** Tells a present member the other runs under its actor ID at once; returns whether it is present. On the event loop. */
    public boolean tellOtherRuns(ActorId id) {
        MemberRecord known = shown.find(id);
        if (known == null || !known.isPresent()) {
            return false;
        }
        List<Rumor> others = runs.otherRuns(known).map(Rumor::new).toList();
        ask(known.address(), new SwimPacket(self, new SwimPacket.Ping(0, id), others));
        return true;
    }

    private void checkRuns(Message message, boolean isAnswer) {
        if (runs.showsCopy(message)) {
            Objects.requireNonNull(copies).copyFound();
        } else if (isAnswer) {
            Objects.requireNonNull(copies).runsChecked();
        }
    }

    private void process(
            SwimEvent event, @Nullable Peer from, UnaryOperator<Message> complete, @Nullable ExchangeResponder asker) {
        connectivity.notice(event, swim.hasRoom());
        ExchangeResponder unanswered = asker;
        for (SwimEffect effect : swim.on(event, loop.now())) {
            if (effect instanceof SwimEffect.Answer answer && unanswered != null && from != null) {
                unanswered.sendLast(Wire.encode(shown.withSoftware(complete.apply(answer.message())), from.software()));
                unanswered = null;
            } else {
                carryOut(effect);
            }
        }
        if (unanswered != null) {
            unanswered.end();
        }
    }

    private void flush() {
        journal.flush();
        publish();
    }

    /** Stores the software versions in a message: that of the peer, and those of other members. */
    private void updateSoftware(Peer from, Message message) {
        setSoftware(SenderCheck.sender(message), from.software().version());
        if (message instanceof PushPull view) {
            learnSoftware(view.members().stream(), view.software());
        } else if (message instanceof SwimPacket packet && !packet.software().isEmpty()) {
            learnSoftware(packet.gossip().stream().map(Rumor::member), packet.software());
        }
    }

    private void learnSoftware(Stream<MemberRecord> named, Map<ActorId, String> software) {
        named.filter(member -> shown.software(member) == null)
                .forEach(member -> setSoftware(member, software.get(member.id())));
    }

    private void setSoftware(MemberRecord member, @Nullable String software) {
        MemberRecord known = shown.find(member.id());
        if (software != null
                && known != null
                && known.startedAt() == member.startedAt()
                && !software.equals(shown.software(known))) {
            show(known, software);
        }
    }

    private void show(MemberRecord member, @Nullable String software) {
        journal.put(member, software, clock.millis());
        runs.saw(member);
        shown.put(member, software);
        stale = true;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    private void measure(InetSocketAddress address) {
        long begun = loop.now();
        transport.probe(address).thenAccept(contact -> {
            if (contact == Contact.ANSWERED) {
                SwimEvent measured = new SwimEvent.Measured(address, loop.now() - begun);
                loop.execute(() -> handle(measured));
            }
        });
    }

    private void carryOut(SwimEffect effect) {
        if (effect instanceof SwimEffect.Send send) {
            transport.sendDatagram(send.to(), shown.encodeWithSoftware(send.packet()));
        } else if (effect instanceof SwimEffect.Measure measure) {
            measure(measure.address());
        } else if (effect instanceof SwimEffect.CheckLink check) {
            transport.checkLink(check.to());
        } else if (effect instanceof SwimEffect.StreamPing ping) {
            ask(ping.to(), ping.packet());
        } else if (effect instanceof SwimEffect.Exchange exchange) {
            if (seeds.mayContact(exchange.with()) || shown.isPresentAt(exchange.with())) {
                ask(exchange.with(), shown.withSoftware(exchange.view()));
            }
        } else if (effect instanceof SwimEffect.StartTimer timer) {
            timers.start(timer.delay(), timer.timer());
        } else if (effect instanceof SwimEffect.CancelTimer cancelled) {
            timers.cancel(cancelled.timer());
        } else if (effect instanceof SwimEffect.ResolveSeeds) {
            rejoin();
        } else if (effect instanceof SwimEffect.MemberChanged changed) {
            changed(changed);
        } else if (effect instanceof SwimEffect.MemberForgotten forgotten) {
            ActorId id = forgotten.member().id();
            journal.remove(id);
            shown.remove(id);
            runs.forget(id);
            stale = true;
        } else if (effect instanceof SwimEffect.SelfChanged changed) {
            selfChanged(changed.self());
        } else if (effect instanceof SwimEffect.IdentityConflict seen) {
            if (!Objects.requireNonNull(copies).copyFound()) {
                conflict.seen(seen.address(), loop.now());
            }
        }
    }

    private void selfChanged(MemberRecord after) {
        MemberRecord before = self;
        self = after;
        runs.movedTo(after.address());
        stale |= !before.address()
                .equals(after.address()); // named databases follow this node through the stream of members
        journal.put(after, Software.current().version(), clock.millis());
        if (!before.region().equals(after.region())) {
            log.info("This node belongs to region {}, according to its round-trip times", after.region());
            untold.add(new SwimEffect.MemberChanged(before, after));
            stale = true;
        }
    }

    private void ask(InetSocketAddress address, Message question) {
        transport.exchange(address, Wire.payload(question), new Asked(address));
    }

    /** Receives the single reply to a request, in which the peer speaks for itself. */
    private final class Asked implements ExchangeHandler {

        private final InetSocketAddress address;
        private @Nullable Peer peer;
        private boolean answered;

        Asked(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        public void onPeer(Peer peer) {
            this.peer = peer;
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            Message answer = Wire.decode(frame);
            if (answered) {
                counters.messagesRejected.increment();
                throw new ProtocolException("received a second reply to a request that has one");
            }
            answered = true;
            Peer from = Objects.requireNonNull(peer);
            if (answer instanceof PushPull view && senders.accepts(from, view)) {
                loop.execute(() -> handle(new SwimEvent.ViewReceived(view), from, view));
            } else if (answer instanceof SwimPacket packet && senders.accepts(from, packet)) {
                loop.execute(() -> handle(new SwimEvent.PacketReceived(packet), from, packet));
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onEnd() {}

        @Override
        public void onFailure(Throwable cause) {
            log.debug("No reply from {}: {}", address, cause.toString());
        }
    }

    /** Looks up the seed nodes and joins through them. Any thread. */
    public void rejoin() {
        seedWatch.rejoin();
    }

    /** Asks the node at an address for its members, unless a member is present there. On the event loop. */
    public void contact(InetSocketAddress address) {
        handle(new SwimEvent.SeedsResolved(List.of(address)));
    }

    private void changed(SwimEffect.MemberChanged changed) {
        MemberRecord before = changed.before();
        MemberRecord after = changed.after();
        counters.memberChanged(before == null ? null : before.state(), after.state());
        if (before == null
                || before.state() != after.state()
                || before.startedAt() != after.startedAt()
                || !before.address().equals(after.address())) {
            lines.info(
                    "Member {} ({}) at {} is {}", after.name(), after.id().shortId(), after.address(), after.state());
        }
        if (after.isPresent() && after.canWrite() != (before == null || before.canWrite())) {
            String news = after.canWrite() ? "can write again" : "cannot write its database";
            lines.info("Member {} ({}) {}", after.name(), after.id().shortId(), news);
        }
        show(after, shown.software(after));
        untold.add(changed);
    }

    /** Publishes all changes of one event at once, then notifies the listeners. */
    private void publish() {
        // After leaving, the stream of members is complete, but a late packet may still tell the software of a member.
        boolean reconnected = !links.defers(swim.deferred());
        if (!(stale || reconnected) || self.state() == Member.State.LEFT) {
            return;
        }
        members = shown.records();
        view = shown.members();
        if (reconnected
                || untold.stream().anyMatch(change -> NeighbourLinks.isAffectedBy(change.before(), change.after()))) {
            links.update(self, members, swim.neighbours(), swim.deferred());
        }
        if (stale) {
            stale = false;
            published.tryEmitNext(view).orThrow();
        }
        List<SwimEffect.MemberChanged> news = List.copyOf(untold);
        untold.clear();
        news.forEach(change -> listeners.forEach(listener -> listener.memberChanged(change.before(), change.after())));
        if (!news.isEmpty()) {
            listeners.forEach(Listener::changesReported);
        }
    }
}
