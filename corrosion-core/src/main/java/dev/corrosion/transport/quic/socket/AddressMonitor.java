package dev.corrosion.transport.quic.socket;

import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.Threads;
import dev.corrosion.transport.network.AddressChoice;
import dev.corrosion.transport.network.AdvertisedHost;
import dev.corrosion.transport.network.LocalNetwork;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Periodically checks the addresses of this machine, which change if a virtual IP moves, DHCP assigns another address
 * or the network starts after the application, and asks {@link AddressChoice} which one to use. Checks run outside the
 * event loop, since they may look up names, and take milliseconds on machines with many interfaces.
 */
public final class AddressMonitor {

    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Number of consecutive checks that choose another address, after which that one is advertised. */
    private static final int MAX_MISSES = 2;

    /** A slow lookup must not occupy the common pool of the application. */
    private static final Executor OWN_THREAD =
            check -> Threads.daemon("corrosion-addresses", check).start();

    private static final QueuedLog log = new QueuedLog(AddressMonitor.class);

    /** Called on the event loop. */
    public interface Listener {

        /** Called after each check with the current addresses of this machine. */
        void onAddresses(List<InetAddress> present);

        /** Returns the addresses at the other ends of the open links. */
        Set<InetAddress> peers();

        /** Called when another address must be used, and again after the next check if the result fails. */
        CompletableFuture<Void> onMoved(InetAddress to);
    }

    private record Result(List<InetAddress> present, AddressChoice.Choice choice) {}

    private final LocalNetwork network;
    private final AddressChoice choice;
    private final EventLoop loop;
    private final Listener listener;
    private InetAddress advertised;
    private volatile @Nullable InetAddress assigned;
    private CompletableFuture<Void> lastCheck = CompletableFuture.completedFuture(null);
    private int misses;
    private final FailureLog failedMoves = new FailureLog(log.target());

    /** @param advertised address of this machine that is used at first */
    public AddressMonitor(
            AdvertisedHost host, InetAddress bound, InetAddress advertised, EventLoop loop, Listener listener) {
        this.network = host.network();
        this.choice = new AddressChoice(host, bound);
        this.advertised = advertised;
        this.loop = loop;
        this.listener = listener;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task runs unless the loop has stopped
    public void start() {
        loop.schedule(this::checkRepeatedly, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void checkRepeatedly() {
        check().whenComplete((done, failure) -> EventLoops.submit(loop, this::start));
    }

    /** Uses this address from now on, in place of a choice of its own. A move that fails is repeated with the next check. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failure is logged and retried
    public void assign(InetAddress address) {
        assigned = address;
        check();
    }

    /** Checks the addresses once, after the running check. Completes after the listener was called. */
    public synchronized CompletableFuture<Void> check() {
        lastCheck = lastCheck.exceptionally(failure -> null).thenComposeAsync(done -> checkNow(), loop);
        return lastCheck;
    }

    private CompletableFuture<Void> checkNow() {
        InetAddress before = advertised;
        Set<InetAddress> peers = listener.peers();
        return CompletableFuture.supplyAsync(() -> determine(before, peers), OWN_THREAD)
                .thenComposeAsync(this::found, loop);
    }

    private Result determine(InetAddress before, Set<InetAddress> peers) {
        List<InetAddress> present = network.addresses();
        InetAddress given = assigned;
        return new Result(
                present, given != null ? new AddressChoice.Choice(given, true) : choice.next(before, present, peers));
    }

    private CompletableFuture<Void> found(Result result) {
        listener.onAddresses(result.present());
        InetAddress found = result.choice().address();
        if (found.equals(advertised)) {
            misses = 0;
            failedMoves.succeeded();
        } else if (advertised.isLoopbackAddress() || result.choice().isProven() || ++misses >= MAX_MISSES) {
            return listener.onMoved(found).whenCompleteAsync((done, failure) -> moved(found, failure), loop);
        }
        return CompletableFuture.completedFuture(null);
    }

    private void moved(InetAddress to, @Nullable Throwable failure) {
        if (failure == null) {
            log.info(
                    "Using {} instead of {}, because the addresses of this machine or of the seed nodes have changed",
                    to.getHostAddress(),
                    advertised.getHostAddress());
            misses = 0;
            advertised = to;
            failedMoves.succeeded();
        } else {
            failedMoves.failed(
                    "Failed to move to {}, the new address of this machine; retrying every {} s",
                    to.getHostAddress(),
                    INTERVAL.toSeconds(),
                    failure);
        }
    }
}
