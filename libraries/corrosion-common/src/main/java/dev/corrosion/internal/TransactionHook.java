package dev.corrosion.internal;

import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Hooks;

/**
 * The hook of Reactor by which the template finds the transaction of a blocked thread. Hooks apply to the whole process, so
 * this one is installed only while the application has a DataSource of an open node.
 */
public final class TransactionHook {

    private static final Set<Object> NODES = new HashSet<>();
    private static @Nullable UnaryOperator<Publisher<Object>> operator;
    private static @Nullable String key;
    private static long installations;

    private TransactionHook() {}

    /** Sets the operator, which needs Spring. */
    public static synchronized void define(UnaryOperator<Publisher<Object>> last) {
        operator = last;
        reinstall();
    }

    /** Notes that the application has a DataSource of a node. */
    public static synchronized void acquire(Object node) {
        if (NODES.add(node)) {
            reinstall();
        }
    }

    /** Notes that a node is closed. */
    public static synchronized void release(Object node) {
        if (NODES.remove(node)) {
            reinstall();
        }
    }

    /** Puts the hook behind all others, such as that of Spring Security. Only the last hook sees the real subscriber. */
    public static synchronized void reinstall() {
        String former = key;
        key = null;
        if (operator != null && !NODES.isEmpty()) {
            key = TransactionHook.class.getName() + "." + installations++;
            Hooks.onLastOperator(key, operator);
        }
        if (former != null) {
            Hooks.resetOnLastOperator(former);
        }
    }
}
