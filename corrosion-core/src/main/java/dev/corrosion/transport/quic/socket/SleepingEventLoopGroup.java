package dev.corrosion.transport.quic.socket;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * One event loop that sleeps until its next timer is due. Netty rounds that time to the nearest millisecond, and polls the
 * sockets without a pause for what is left. With the many timers of QUIC and membership, that is a busy loop.
 */
final class SleepingEventLoopGroup extends MultiThreadIoEventLoopGroup {

    private static final long ROUND_UP_NANOS = 500_000;

    SleepingEventLoopGroup(ThreadFactory threads, IoHandlerFactory io) {
        super(1, threads, io);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... args) {
        return new SingleThreadIoEventLoop(this, executor, io) {
            @Override
            protected long delayNanos(long now) {
                long delay = super.delayNanos(now);
                return delay > 0 && delay < Long.MAX_VALUE - ROUND_UP_NANOS ? delay + ROUND_UP_NANOS : delay;
            }
        };
    }
}
