package dev.corrosion.internal;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event loops of the transport and of the servers. They outlive an {@link Error}. Needs Netty. */
public final class NettyLoops extends MultiThreadIoEventLoopGroup {

    /**
     * The buffers of all channels on these loops: one arena with chunks of 256 KiB, and small caches for the loops. Netty's default
     * keeps about 2 MB of direct memory for each loop. Each database has a loop, and buildpacks limit direct memory to 10 MB.
     */
    public static final ByteBufAllocator ALLOCATOR = new PooledByteBufAllocator(true, 1, 1, 8192, 5, 4, 0, false);

    private static final long ROUND_UP_NANOS = 500_000;
    private static final long RETRY_NANOS = 100_000_000;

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

    /** Names who is told of the errors on one of these loops. */
    public static void reportTo(Executor loop, Consumer<Throwable> listener) {
        ((Loop) loop).listener = listener;
    }

    /** Returns a handler for a listening socket, which Netty closes after an {@link Error} in a read. */
    public static ChannelHandler socketErrors() {
        return new SocketErrors();
    }

    @ChannelHandler.Sharable
    private static final class SocketErrors extends ChannelInboundHandlerAdapter {

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Errors.note(cause);
            if (cause instanceof Error && context.executor() instanceof Loop loop) {
                Errors.survive(cause, loop.listener);
            } else {
                context.fireExceptionCaught(cause);
            }
        }
    }

    private static final class Loop extends SingleThreadIoEventLoop {

        private final Promise<Boolean> ended;
        private final Runnable guarded = this::runPolled;
        private @Nullable Runnable polled;
        private volatile @Nullable Consumer<Throwable> listener;

        Loop(NettyLoops group, Executor thread, IoHandlerFactory io, Promise<Boolean> ended) {
            super(group, thread, io);
            this.ended = ended;
        }

        /** Netty ends a loop for good when a failure escapes, as when there is no memory to log another one. */
        @Override
        protected void run() {
            while (true) {
                try {
                    super.run();
                    return;
                } catch (Throwable e) {
                    Errors.survive(e, listener);
                    if (isShuttingDown()) {
                        return;
                    }
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        }

        /** Netty would only log the failure of a task. It runs each task before it polls the next. */
        @Override
        protected @Nullable Runnable pollTask() {
            polled = super.pollTask();
            return polled == null ? null : guarded;
        }

        private void runPolled() {
            Runnable task = Objects.requireNonNull(polled);
            polled = null;
            try {
                task.run();
            } catch (Error e) {
                Errors.survive(e, listener);
            }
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
