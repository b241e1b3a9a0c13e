package dev.corrosion.discovery.foreign;

import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.Pool;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** Executes HTTP and TCP checks without blocking. Does not read the bodies of responses. */
class CheckExecutor {

    private static final int TOO_MANY_REQUESTS = 429;

    /** Looks up host names, which blocks. */
    private final Scheduler resolver = Pool.scheduler("corrosion-check-names", 16);

    /** Event loop for the connections, created for the first one. */
    private @Nullable EventLoopGroup eventLoop;

    /**
     * Result of a check.
     *
     * @param output description of the result, one line
     */
    record Result(CheckStatus status, String output) {

        /** Maximum length of {@code output} in characters; longer output is truncated. */
        static final int MAX_OUTPUT = 256;

        Result {
            output = output.length() > MAX_OUTPUT ? output.substring(0, MAX_OUTPUT) : output;
        }
    }

    /** Executes a check. Errors result in {@link CheckStatus#CRITICAL}. */
    CompletableFuture<Result> execute(CheckKind kind) {
        if (kind instanceof CheckKind.Http check) {
            return execute(check);
        }
        return kind instanceof CheckKind.Tcp check
                ? execute(check)
                : CompletableFuture.failedFuture(new IllegalArgumentException("Not executed by a node: " + kind));
    }

    private CompletableFuture<Result> execute(CheckKind.Http check) {
        String target = check.method() + " " + check.url();
        return new HttpCheckClient(check, eventLoop(), resolver::schedule)
                .start()
                .orTimeout(check.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .handle((code, failure) ->
                        code == null ? failed(target, failure) : new Result(status(code), target + ": " + code));
    }

    private synchronized EventLoopGroup eventLoop() {
        if (eventLoop == null) {
            eventLoop = new NettyLoops("corrosion-checks", 1, true);
        }
        return eventLoop;
    }

    /** Closes open connections. The instance can be used again afterwards. */
    @SuppressWarnings("FutureReturnValueIgnored") // shuts down in the background
    synchronized void stop() {
        if (eventLoop != null) {
            eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            eventLoop = null;
        }
    }

    private static CheckStatus status(int code) {
        if (code / 100 == 2) {
            return CheckStatus.PASSING;
        }
        return code == TOO_MANY_REQUESTS ? CheckStatus.WARNING : CheckStatus.CRITICAL;
    }

    private CompletableFuture<Result> execute(CheckKind.Tcp check) {
        EventLoopGroup loop = eventLoop();
        return CompletableFuture.completedFuture(check)
                .thenComposeAsync(same -> connect(check, loop), resolver::schedule);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result has every failure that matters
    private static CompletableFuture<Result> connect(CheckKind.Tcp check, EventLoopGroup loop) {
        String target = "TCP " + check.host() + ":" + check.port();
        CompletableFuture<Result> result = new CompletableFuture<Result>()
                .completeOnTimeout(
                        new Result(CheckStatus.CRITICAL, target + ": connection timed out after " + check.timeout()),
                        check.timeout().toMillis(),
                        TimeUnit.MILLISECONDS);
        try {
            ChannelFuture connecting = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                    .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                    .option(ChannelOption.AUTO_READ, false)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(InetAddress.getByName(check.host()), check.port());
            result.thenRun(connecting.channel()::close);
            connecting.addListener(done -> result.complete(
                    done.isSuccess()
                            ? new Result(CheckStatus.PASSING, target + ": connected")
                            : failed(
                                    target,
                                    Objects.requireNonNullElse(done.cause().getCause(), done.cause()))));
        } catch (IOException | RuntimeException e) {
            result.complete(failed(target, e));
        }
        return result;
    }

    private static Result failed(String target, @Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return new Result(
                CheckStatus.CRITICAL, target + ": " + (cause instanceof TimeoutException ? "timed out" : cause));
    }
}
