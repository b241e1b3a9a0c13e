package dev.corrosion.node.security;

import dev.corrosion.ActorId;
import dev.corrosion.WriteException;
import dev.corrosion.WriteRule;
import dev.corrosion.crdt.Change;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the {@link WriteRule}s. Changes carry no proof of their author, but a link proves the identity of the peer.
 * Changes of a guarded table are therefore accepted only directly from members that may write to it. Thread-safe.
 */
public final class WriteGuard {

    private static final QueuedLog log = new QueuedLog(WriteGuard.class);

    /** Pause between two reports about the same peer and table. */
    static final Duration QUIET = Duration.ofMinutes(1);

    /** Reported peers and tables that are remembered. */
    private static final int MAX_REPORTED = 1000;

    /** Tables whose rules are cached. */
    private static final int MAX_TABLES = 1000;

    private record Offence(ActorId peer, String table) {}

    private final List<WriteRule> rules;
    private final Map<String, List<WriteRule>> byTable = new ConcurrentHashMap<>();
    private final Supplier<Credentials> own;
    private final NodeCounters counters;
    private final LongSupplier nanoTime;
    private volatile @Nullable String refusal;

    /** Null if there is no such restriction. */
    private volatile @Nullable Set<ActorId> partners;

    /** Time of the last report. Guarded by itself. */
    private final Map<Offence, Long> reported = BoundedMap.fifo(MAX_REPORTED);

    public WriteGuard(NodeContext context) {
        this(
                context.options().writeRules(),
                () -> NodeSecurity.credentials(context.transport(), context.self()),
                context.counters(),
                context.loop()::now);
    }

    /** @param own returns the credentials of this node */
    public WriteGuard(List<WriteRule> rules, Supplier<Credentials> own, NodeCounters counters, LongSupplier nanoTime) {
        this.rules = List.copyOf(rules);
        this.own = own;
        this.counters = counters;
        this.nanoTime = nanoTime;
    }

    public boolean mayWrite(Credentials who, String table) {
        if (rules.isEmpty()) {
            return true;
        }
        List<WriteRule> about = about(table);
        return about.isEmpty() || about.stream().anyMatch(rule -> allows(rule, who));
    }

    private List<WriteRule> about(String table) {
        List<WriteRule> known = byTable.get(table);
        if (known == null) {
            known = rules.stream().filter(rule -> rule.isAbout(table)).toList();
            if (byTable.size() < MAX_TABLES) { // the number is limited, since peers choose the table names
                byTable.put(table, known);
            }
        }
        return known;
    }

    private static boolean allows(WriteRule rule, Credentials who) {
        return (who.actor() != null && rule.nodes().contains(who.actor()))
                || who.tags().stream().anyMatch(rule.tags()::contains);
    }

    /** Returns the first of the tables that these credentials may not write to; empty if there is none. */
    Optional<String> forbidden(Credentials who, Collection<String> tables) {
        return rules.isEmpty()
                ? Optional.empty()
                : tables.stream().filter(table -> !mayWrite(who, table)).findFirst();
    }

    /**
     * Removes the versions that a peer may not deliver; a version is accepted or removed as a whole.
     *
     * @return null if nothing is left
     */
    public @Nullable Changes admitted(Peer from, Changes changes) {
        if (rules.isEmpty()) {
            return changes;
        }
        List<VersionPart> admitted = new ArrayList<>(changes.parts().size());
        for (VersionPart part : changes.parts()) {
            String table = forbidden(from.credentials(), part);
            if (table == null) {
                admitted.add(part);
            } else {
                refused(from, table, 1);
            }
        }
        if (admitted.size() == changes.parts().size()) {
            return changes;
        }
        return admitted.isEmpty() ? null : new Changes(admitted);
    }

    /** Returns whether a snapshot of these tables may be taken from the peer. */
    public boolean admitsCopy(Peer from, Collection<String> tables) {
        Optional<String> forbidden = forbidden(from.credentials(), tables);
        forbidden.ifPresent(table -> refused(from, table, 0));
        return forbidden.isEmpty();
    }

    private @Nullable String forbidden(Credentials who, VersionPart part) {
        String last = null;
        for (Change change : part.changes()) {
            if (!change.table().equals(last)) {
                last = change.table();
                if (!mayWrite(who, last)) {
                    return last;
                }
            }
        }
        return null;
    }

    /** Reports that a peer delivered changes of a table that it may not write to, at most once per {@link #QUIET}. */
    void refused(Peer from, String table, int versions) {
        counters.versionsRefused.add(versions);
        Offence offence = new Offence(from.actorId(), table);
        long now = nanoTime.getAsLong();
        synchronized (reported) {
            Long before = reported.remove(offence);
            boolean quiet = before != null && now - before < QUIET.toNanos();
            reported.put(offence, quiet ? before : now);
            if (quiet) {
                return;
            }
        }
        log.info(
                "Rejected changes from {} at {}: it may not write to table {}. They will be requested from members that"
                        + " may (corrosion.security.write-rules)",
                from.actorId().shortId(),
                from.address(),
                table);
    }

    /** Makes all further writes of this node fail, because its schema was refused. */
    public void refuseOwn(String reason) {
        refusal = reason;
    }

    /**
     * Lets rows pass only between this node and these peers, because its schema is not admitted yet, and might convert their values.
     *
     * @param peers null for all
     */
    public void exchangeOnlyWith(@Nullable Set<ActorId> peers) {
        partners = peers;
    }

    public boolean mayExchangeWith(ActorId peer) {
        Set<ActorId> peers = partners;
        return peers == null || peers.contains(peer);
    }

    /** Returns whether the node may send versions unasked. Otherwise peers find them later, by comparing. */
    public boolean mayBroadcast() {
        Set<ActorId> peers = partners;
        return peers == null || !peers.isEmpty();
    }

    /**
     * Requires that this node may write to all of the tables.
     *
     * @throws WriteException if it may not write to one of them
     */
    public void requireOwn(Collection<String> tables) {
        if (refusal != null && !tables.isEmpty()) {
            throw new WriteException(refusal + " -- nothing was written", -1, null);
        }
        Optional<String> forbidden = rules.isEmpty() ? Optional.empty() : forbidden(own.get(), tables);
        if (forbidden.isPresent()) {
            throw new WriteException(
                    "this node may not write to the table " + forbidden.get()
                            + ": the write rules (corrosion.security.write-rules) allow only other nodes -- nothing was"
                            + " written",
                    -1,
                    null);
        }
    }
}
