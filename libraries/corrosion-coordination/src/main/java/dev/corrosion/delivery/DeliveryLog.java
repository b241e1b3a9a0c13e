package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.SyncState;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.QueuedLog;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the operator is told of a listener. Used on the thread of the node only. */
final class DeliveryLog {

    private static final QueuedLog log = new QueuedLog(SharedDelivery.class);

    private final String listener;
    private List<Member> members = List.of();
    private final FailureLog writes = new FailureLog(log.target());
    private final FailureLog checks = new FailureLog(log.target());
    private final FailureLog starts = new FailureLog(log.target());

    /** Where the last exceptions were thrown that were reported; empty after a success. */
    private String failedAt = "";

    private String givenUpAt = "";

    DeliveryLog(String listener) {
        this.listener = listener;
    }

    /** Sets the members, so that messages can name them. */
    void members(List<Member> now) {
        members = now;
    }

    private String names(List<ActorId> nodes) {
        return nodes.stream().map(this::name).collect(Collectors.joining(", "));
    }

    private String name(ActorId node) {
        return members.stream()
                .filter(member -> member.id().equals(node))
                .findFirst()
                .map(member -> member.name() + " (" + member.address() + ")")
                .orElseGet(node::toString);
    }

    /** Reports what the state machine wants the operator to know. */
    void report(DeliveryEffect effect) {
        if (effect instanceof DeliveryEffect.Wait wait) {
            log.warn(
                    "Listener {} handles nothing here yet, since {} has not answered for {} s although it is alive: free its disk"
                            + " if it is full, or restart it. Without an answer this instance begins after {} s",
                    listener,
                    names(wait.nodes()),
                    Duration.ofNanos(Waiting.WARNING_NANOS).toSeconds(),
                    Duration.ofNanos(Waiting.LONGEST_NANOS).toSeconds());
        } else if (effect instanceof DeliveryEffect.GoOn next) {
            if (next.silent().isEmpty()) {
                log.info("Listener {} begins: all other instances have answered or are gone", listener);
            } else {
                log.info(
                        "Listener {} begins without an answer of {}, which keeps its share of the rows",
                        listener,
                        names(next.silent()));
            }
        } else if (effect instanceof DeliveryEffect.Outdated outdated) {
            log.info(
                    "Listener {} handles nothing here, since {} was started later with another query:"
                            + " the instances with the latest query handle all rows",
                    listener,
                    name(outdated.node()));
        } else if (effect instanceof DeliveryEffect.Hang call) {
            log.warn(
                    "Listener {} has been handling row {} for {} s. Its next change waits, and others may wait, too: give what the"
                            + " method calls a time limit",
                    listener,
                    call.work().key(),
                    call.duration().toSeconds());
        } else if (effect instanceof DeliveryEffect.Returned call) {
            log.info(
                    "Listener {} has returned from row {} after {} s",
                    listener,
                    call.work().key(),
                    call.duration().toSeconds());
        } else if (effect instanceof DeliveryEffect.Overflow) {
            log.error(
                    "Listener {} cannot store {} rows that have left its result before their call. Further ones are lost unless"
                            + " another instance sees them: free the disk",
                    listener,
                    Departures.MAX_UNSTORED);
        }
    }

    /**
     * Reports the failure of a call. If many rows fail for one reason, such as a mail server that is down, only the first one is
     * reported.
     */
    void failed(Work work, boolean isLast, Throwable cause) {
        String place = place(cause);
        if (isLast && !place.equals(givenUpAt)) {
            givenUpAt = place;
            log.error(
                    "Listener {} gave up on row {} (attempts: {}). The table {} has all rows that it has given up; set retry = 1"
                            + " there to try again",
                    listener,
                    work.key(),
                    work.attempt(),
                    DeliveryTables.FAILED,
                    cause);
        } else if (!isLast && work.attempt() == 1 && !place.equals(failedAt)) {
            failedAt = place;
            log.warn("Listener {} failed to handle row {}; trying again", listener, work.key(), cause);
        } else {
            log.debug(
                    "Listener {} failed to handle row {} (attempts: {})", listener, work.key(), work.attempt(), cause);
        }
    }

    /** Called when a row is handled: the next failure is a new one. */
    void succeeded() {
        failedAt = "";
        givenUpAt = "";
    }

    /** Returns where an exception was thrown; its message may name the row. */
    private static String place(Throwable cause) {
        StackTraceElement[] trace = cause.getStackTrace();
        return cause.getClass().getName() + (trace.length == 0 ? "" : trace[0].toString());
    }

    /** @param failure null if a transaction has succeeded */
    void written(@Nullable Throwable failure) {
        if (failure == null) {
            writes.succeeded("Listener {} can write again what it has handled", listener);
        } else {
            writes.failed(
                    "Listener {} failed to write what it has handled; trying again every second. Meanwhile it handles at most"
                            + " {} rows, which are repeated if this node crashes",
                    listener,
                    Outbox.MAX_UNSAVED,
                    failure);
        }
    }

    /** @param failure null if the listener has started */
    void started(@Nullable Throwable failure) {
        if (failure != null) {
            starts.failed("Listener {} cannot start yet; trying again until it can", listener, failure);
        }
    }

    /** @param state null if the node has not told it */
    void notSynced(@Nullable SyncState state, Duration time, boolean isOver) {
        String next = isOver
                ? "; it begins now, and may repeat what others have handled"
                : "; it begins when it has them, or after corrosion.readiness.timeout";
        if (state == null || state.phase() != SyncState.Phase.UNCONNECTED) {
            log.warn(
                    "Listener {} has not received the data of another node within {} s ({}){}",
                    listener,
                    time.toSeconds(),
                    state == null ? "its node does not answer" : state.reason(),
                    next);
        } else {
            log.info("Listener {} has found no other node within {} s{}", listener, time.toSeconds(), next);
        }
    }

    void skipped(int rows) {
        log.info(
                "Listener {} runs its query for the first time in this cluster, and skips {} existing rows",
                listener,
                rows);
    }

    void refused(OldRowsException cause) {
        log.error("Listener {} does not run, since {}", listener, cause.getMessage());
    }

    void notChecked(Throwable failure) {
        checks.failed(
                "Listener {} cannot find out whether instances with other parameters select a row, which both may now get",
                listener,
                failure);
    }

    /** Logs the name under which a listener is stored when another application has a listener of the same name. */
    void named(Names names, String stored) {
        if (stored.equals(listener)) {
            log.warn(
                    "Listener {} shares its work with application {} while instances run it that do not tell their application:"
                            + " set spring.application.name on them",
                    listener,
                    names.ownerOfPlainName());
        } else if (names.ownerOfPlainName().isEmpty()) {
            log.warn(
                    "Listener {} is called {} in the cluster, since nodes of another name have run it with another query and"
                            + " without an application name. If that was this application, set group to the name of those nodes",
                    listener,
                    stored);
        } else {
            log.info(
                    "Listener {} is called {} in the cluster, since application {} has one of that name. To share the work with"
                            + " it, set group = \"{}\"",
                    listener,
                    stored,
                    names.ownerOfPlainName(),
                    names.ownerOfPlainName());
        }
    }

    void takesOver() {
        log.warn(
                "Listener {} takes over from instances with another query that did not tell their application."
                        + " If they belong to another application, that one gets no rows now:"
                        + " update Corrosion there, or rename this listener",
                listener);
    }

    void tooManyBeforeBegin() {
        log.error(
                "Listener {} has not begun, and {} rows have changed. Further ones that leave its result are lost unless another"
                        + " instance sees them: see whether this node is synced and can write",
                listener,
                Departures.MAX_UNSTORED);
    }

    void synced() {
        log.info("Listener {} begins: its node has the data", listener);
    }

    void notCompared(Throwable failure) {
        log.warn(
                "Listener {} has another query than before, which cannot be executed any more or lacks a column of the present"
                        + " key. What was handled then is not delivered again if the key is the same, even if it has changed"
                        + " before this instance was started; with another key, all rows count as new",
                listener,
                failure);
    }
}
