package dev.corrosion.internal;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;

/**
 * Creates the threads of Corrosion's own event loops. They read random numbers and certificates and take short locks, for which
 * BlockHound would throw errors into them. It leaves them alone, since no code of the application runs there. Needs Netty.
 */
final class EventLoopThreads extends DefaultThreadFactory {

    EventLoopThreads(String name, boolean daemon) {
        super(name, daemon);
    }

    @Override
    protected Thread newThread(Runnable task, String name) {
        return new FastThreadLocalThread(threadGroup, LogContext.inherited(task), name) {
            @Override
            public boolean permitBlockingCalls() {
                return true;
            }
        };
    }
}
