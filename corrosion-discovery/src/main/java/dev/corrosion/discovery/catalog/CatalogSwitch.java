package dev.corrosion.discovery.catalog;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PeerRowsReader;
import dev.corrosion.internal.Pool;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Passes on the snapshots of the node's own copy, or those of another member while the node says so. Thread-safe. */
final class CatalogSwitch implements PeerRowsReader {

    private final Corrosion corrosion;
    private final CatalogFeed feed;
    private final Consumer<CatalogFeed.Update> onUpdate;
    private final Consumer<Throwable> onFailure;

    /** Counts the switches, so it is even while the own copy is followed. Guarded by this, like the fields below. */
    private long switches;

    private final Sinks.Many<Long> switched = Sinks.many().replay().latestOrDefault(0L);

    /** Stays until the own copy has been read again, so that the instances of stopped members are dropped meanwhile. */
    private @Nullable PeerCatalog peer;

    private Disposable members = Disposables.disposed();
    private long revision;
    private volatile @Nullable Map<ActorId, Long> shownVersions;

    CatalogSwitch(
            Corrosion corrosion,
            CatalogFeed feed,
            Consumer<CatalogFeed.Update> onUpdate,
            Consumer<Throwable> onFailure) {
        this.corrosion = corrosion;
        this.feed = feed;
        this.onUpdate = onUpdate;
        this.onFailure = onFailure;
    }

    /** Reads the own copy, unless that of another member is shown. Blocks while SQLite runs the queries. */
    synchronized void readOwnCopy() {
        if (shownVersions == null) {
            showOwn(switches, new CatalogFeed.Update(feed.read(), Map.of()));
        }
    }

    /** Emits a task for each snapshot of the own copy. The subscriber runs them in order. */
    Flux<Runnable> followOwnCopy() {
        return switched.asFlux().switchMap(count -> {
            if (count % 2 != 0) {
                return Flux.never();
            }
            Flux<Runnable> tasks =
                    feed.follow(cause -> failed(count, cause)).map(update -> () -> showOwn(count, update));
            // Subscribing reads the disk, which may not answer.
            return count == 0 ? tasks : tasks.subscribeOn(Pool.elastic(), false);
        });
    }

    /** Lets the node switch until the result is disposed. */
    Disposable followPeers() {
        followMembers();
        return Disposables.composite(
                NodeInternals.of(corrosion).followPeers(this).subscribe(),
                feed.refusals.additions().subscribe(added -> showRefusals()),
                this::stopMembers);
    }

    private synchronized void showOwn(long count, CatalogFeed.Update update) {
        if (count == switches) {
            peer = null;
            stopMembers();
            publish(update);
        }
    }

    private synchronized void failed(long count, Throwable cause) {
        if (count == switches) {
            onFailure.accept(cause);
        }
    }

    @Override
    public List<String> tables() {
        return PeerCatalog.tables(feed);
    }

    @Override
    public synchronized boolean leaveOwnCopyIf(BooleanSupplier condition) {
        boolean holds = condition.getAsBoolean();
        if (holds && shownVersions == null) {
            shownVersions = Map.of();
            switched.tryEmitNext(++switches).orThrow();
        }
        return holds;
    }

    @Override
    public synchronized void show(Rows rows) {
        if (shownVersions != null) {
            PeerCatalog catalog = peer == null ? new PeerCatalog(feed, MemberQuery.DETAILS.read(corrosion)) : peer;
            shownVersions = rows.versions();
            publish(new CatalogFeed.Update(catalog.applyRows(rows), rows.versions()));
            peer = catalog;
            followMembers();
        }
    }

    @Override
    public synchronized void returnToOwnCopy() {
        if (shownVersions != null) {
            shownVersions = null;
            switched.tryEmitNext(++switches).orThrow();
        }
    }

    @Override
    public @Nullable Map<ActorId, Long> shownVersions() {
        return shownVersions;
    }

    private synchronized void followMembers() {
        if (peer != null && members.isDisposed()) {
            members = MemberQuery.DETAILS.live(corrosion).subscribe(this::showMembers, onFailure);
        }
    }

    private synchronized void stopMembers() {
        members.dispose();
    }

    private synchronized void showMembers(List<Row> rows) {
        if (peer != null) {
            publish(new CatalogFeed.Update(peer.applyMembers(rows), Map.of()));
        }
    }

    private synchronized void showRefusals() {
        if (peer != null) {
            publish(new CatalogFeed.Update(peer.build(), Map.of()));
        }
    }

    /** The first snapshot of the own copy may have been built before the last one of the other member, but readers ignore older revisions. */
    private void publish(CatalogFeed.Update update) {
        Catalog catalog =
                update.catalog().revision() > revision ? update.catalog() : feed.withNextRevision(update.catalog());
        revision = catalog.revision();
        onUpdate.accept(new CatalogFeed.Update(catalog, update.versions()));
    }
}
