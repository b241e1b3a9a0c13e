package dev.corrosion.spring.autoconfigure.lifecycle;

import dev.corrosion.Corrosion;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.spring.internal.LatestValue;
import dev.corrosion.spring.internal.StreamEnd;
import dev.corrosion.spring.internal.SubscriberErrors;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Continues the streams of a {@link RestartableCorrosion} from one node to the next. */
final class RestartableStreams {

    private final LatestValue<Optional<Corrosion>> nodes = new LatestValue<>();
    private volatile @Nullable Corrosion present;

    /** The last node that was closed for a new actor ID. Weak, since it has the results of its subscriptions. */
    private volatile WeakReference<@Nullable Corrosion> reopened = new WeakReference<>(null);

    void opened(Corrosion node) {
        present = node;
        nodes.set(Optional.of(node));
    }

    /** Called before a node is closed that the application does not expect to close. */
    void reopens(@Nullable Corrosion node) {
        reopened = new WeakReference<>(node);
    }

    boolean isReopened(Corrosion node) {
        return node.equals(reopened.get());
    }

    void closed() {
        present = null;
        nodes.set(Optional.empty());
    }

    void complete() {
        nodes.complete();
    }

    <T> Flux<T> acrossRestarts(Function<Corrosion, Flux<T>> source) {
        return nodes.asFlux().switchMap(now -> now.map(source).orElseGet(Flux::never));
    }

    /** Returns the stream of the open node, and those of the next ones if the subscriber has an end of its own. */
    <T> Flux<T> changes(
            RestartableCorrosion owner,
            Function<Corrosion, Flux<T>> ofOne,
            Supplier<Function<Corrosion, Flux<T>>> ofEach) {
        return Flux.<T>deferContextual(context -> {
                    if (context.hasKey(StreamEnd.class)) {
                        return oneAfterTheOther(ofEach.get());
                    }
                    Corrosion open = owner.current();
                    return ofOne.apply(open)
                            .concatWith(Mono.defer(() -> isReopened(open)
                                    ? Mono.error(
                                            new SubscriptionLostException(
                                                    "the node is opened again: subscribe again"
                                                            + " without a position, or use CorrosionTemplate, whose streams go on"))
                                    : Mono.empty()));
                })
                .transform(SubscriberErrors::signalled);
    }

    /** Unlike {@link #acrossRestarts}, delivers all that a node has emitted before it turns to the next. */
    private <T> Flux<T> oneAfterTheOther(Function<Corrosion, Flux<T>> source) {
        return nodes.asFlux()
                .onBackpressureLatest()
                .concatMap(
                        now -> now.map(open -> Flux.defer(() -> source.apply(open))
                                        .onErrorComplete(e -> !open.equals(present)))
                                .orElseGet(Flux::empty),
                        1);
    }
}
