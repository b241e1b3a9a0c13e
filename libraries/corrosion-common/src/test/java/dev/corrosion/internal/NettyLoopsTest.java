package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.SelectStrategy;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NettyLoopsTest {

    private static final int TIMERS = 50;

    @Test
    void loopOutlivesAnError() throws Exception {
        AtomicInteger turns = new AtomicInteger();
        SelectStrategy failing = (select, hasTasks) -> {
            if (turns.incrementAndGet() == 1) {
                throw new OutOfMemoryError("simulated");
            }
            return DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy().calculateStrategy(select, hasTasks);
        };
        var group = new NettyLoops(
                1,
                new DefaultThreadFactory("failing", true),
                NioIoHandler.newFactory(SelectorProvider.provider(), () -> failing));
        try {
            assertThat(group.submit(group::isShuttingDown).get()).isFalse();
        } finally {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void loopSleepsUntilItsTimerIsDue() throws Exception {
        AtomicInteger turns = new AtomicInteger();
        SelectStrategy counting = (select, hasTasks) -> {
            turns.incrementAndGet();
            return DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy().calculateStrategy(select, hasTasks);
        };
        var group = new NettyLoops(
                1,
                new DefaultThreadFactory("sleeping", true),
                NioIoHandler.newFactory(SelectorProvider.provider(), () -> counting));
        try {
            for (int i = 0; i < TIMERS; i++) {
                group.schedule(() -> {}, 1450, TimeUnit.MICROSECONDS).get();
            }
            // One turn takes the timer over and one waits for it. Netty may wake itself up once more after each.
            assertThat(turns).hasValueBetween(1, 5 * TIMERS);
        } finally {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }
}
