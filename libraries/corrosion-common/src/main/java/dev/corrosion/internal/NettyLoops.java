package dev.corrosion.internal;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The event loops of the transport and of the servers. Needs Netty. */
public final class NettyLoops extends MultiThreadIoEventLoopGroup {

    private static final long ROUND_UP_NANOS = 500_000;

    /** @param daemon false if the loops keep the JVM alive */
    public NettyLoops(String name, int loops, boolean daemon) {
        this(loops, new EventLoopThreads(name, daemon), NioIoHandler.newFactory());
    }

    NettyLoops(int loops, ThreadFactory threads, IoHandlerFactory io) {
        super(loops, threads, io);
    }

    @Override
    protected IoEventLoop newChild(Executor threads, IoHandlerFactory io, Object... args) {
        Promise<Boolean> ended = ImmediateEventExecutor.INSTANCE.newPromise();
        Executor thread = loop -> threads.execute(() -> {
            try {
                loop.run();
            } finally {
                ended.trySuccess(true);
            }
        });
        return new Loop(this, thread, io, ended);
    }

    private static final class Loop extends SingleThreadIoEventLoop {

        private final Promise<Boolean> ended;

        Loop(NettyLoops group, Executor thread, IoHandlerFactory io, Promise<Boolean> ended) {
            super(group, thread, io);
            this.ended = ended;
        }

        /** Netty's own future notifies the group on a global thread, which then keeps the JVM alive for a second. */
        @Override
        public Future<?> terminationFuture() {
            return ended;
        }

        @Override
        public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
            if (super.shutdownGracefully(quietPeriod, timeout, unit).isDone() || isTerminated()) {
                ended.trySuccess(true); // the system may have refused the thread
            }
            return ended;
        }

        /**
         * Sleeps until the next timer is due. Netty rounds that time to the nearest millisecond, and polls the sockets without a
         * pause for what is left. With the many timers of QUIC and membership, that is a busy loop.
         */
        @Override
        protected long delayNanos(long now) {
            long delay = super.delayNanos(now);
            return delay > 0 && delay < Long.MAX_VALUE - ROUND_UP_NANOS ? delay + ROUND_UP_NANOS : delay;
        }
    }
}
