package dev.corrosion.spring.position;

import static dev.corrosion.spring.position.FakeProcess.actor;
import static dev.corrosion.spring.position.FakeProcess.member;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member.State;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PositionsTests {

    private final AtomicLong nanos = new AtomicLong();
    private final FakeProcess writer = new FakeProcess(2, true, nanos);
    private final FakeProcess reader = new FakeProcess(3, true, nanos);

    private String write(long version) {
        writer.global.writes(version);
        return requireNonNull(writer.response(null));
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void requestWaitsUntilItsNodeHasTheWrite() {
        CompletableFuture<?> request = reader.request(write(7));

        reader.global.applies(actor(2), 6);
        assertThat(request).isNotDone();
        reader.global.applies(actor(2), 7);
        assertThat(request).isCompleted();
    }

    @Test
    void nothingIsSentWithoutRecentWritesOrWithoutPeers() {
        assertThat(writer.response(null)).isNull();
        assertThat(writer.positions.forCall()).isNull();

        write(1);
        assertThat(writer.positions.forCall()).isNotNull();
        pass(Position.LIFETIME);
        assertThat(writer.response(null)).isNull();
        assertThat(writer.positions.forCall()).isNull();

        writer.global.sees(List.of(member(1, State.LEFT)));
        writer.global.writes(2);
        assertThat(writer.response(null)).isNull();
        assertThat(writer.positions.forCall()).isNull();
    }

    @Test
    void waitsForWriterThatHasLeftOrJustJoinedButNotForOneThatIsDown() {
        String position = write(1);

        reader.global.sees(List.of(member(1, State.ALIVE), member(2, State.LEFT)));
        assertThat(reader.request(position)).isNotDone();
        reader.global.sees(List.of(member(1, State.ALIVE), member(2, State.DOWN)));
        assertThat(reader.request(position)).isCompleted();

        FakeProcess joined = new FakeProcess(4, true, nanos);
        joined.global.writes(1);
        assertThat(reader.request(joined.response(null))).isNotDone();
    }

    @Test
    void afterAFailedWaitNobodyWaitsForThatActorUntilItHasCaughtUp() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        new PositionMetrics(reader.positions.counts()).bindTo(meters);
        CompletableFuture<?> first = reader.request(write(1));
        reader.global.timesOut();
        assertThat(first).isCompleted();

        assertThat(reader.request(write(2))).isCompleted();

        reader.global.applies(actor(2), 2);
        CompletableFuture<?> later = reader.request(write(3));
        assertThat(later).isNotDone();
        reader.global.applies(actor(2), 3);
        assertThat(later).isCompleted();
        for (String result : List.of("completed", "failed")) {
            assertThat(meters.get("corrosion.position.wait")
                            .tag("result", result)
                            .functionTimer()
                            .count())
                    .isOne();
        }
    }

    @Test
    void changedAndForeignTextsAreIgnored() {
        String position = write(1);
        byte[] bytes = Base64.getUrlDecoder().decode(position);
        for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
            byte[] changed = bytes.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertThat(reader.request(Base64.getUrlEncoder().encodeToString(changed)))
                    .isCompleted();
        }
        for (int length = 0; length < position.length(); length++) {
            assertThat(reader.request(position.substring(0, length))).isCompleted();
        }
        assertThat(reader.request("ü, \"" + position)).isCompleted();
        assertThat(reader.request(position.repeat(1000))).isCompleted();

        FakeProcess foreign = new FakeProcess(9, true, nanos);
        foreign.global.sees(List.of(member(8, State.ALIVE)));
        foreign.global.writes(1);
        assertThat(reader.request(foreign.response(null))).isCompleted();
        assertThat(reader.positions.forCall()).isNull();
    }

    @Test
    void textShowsNeitherActorNorVersionNorWhetherThereWasAnotherWrite() {
        String position = write(1);

        assertThat(writer.response(null)).isNotEqualTo(position).hasSameSizeAs(position);
        assertThat(write(Long.MAX_VALUE)).hasSameSizeAs(position);
        assertThat(HexFormat.of().formatHex(Base64.getUrlDecoder().decode(position)))
                .doesNotContain("12345678", "00000001");
    }

    @Test
    void applicationWithoutTablesPassesPositionsOnInBothDirections() {
        FakeProcess between = new FakeProcess(1, false, nanos);

        assertThat(between.request(write(1))).isCompleted();
        assertThat(reader.request(between.positions.forCall())).isNotDone();
        assertThat(between.response(null)).as("for another client").isNull();

        reader.global.applies(actor(2), 1);
        between.positions.returned(write(2));
        assertThat(reader.request(between.response(null))).isNotDone();
    }

    @Test
    void firstSqlWaitsInPlaceOfTheRequestsBeforeIt() {
        FakeProcess undeclared = new FakeProcess(1, false, nanos);
        assertThat(undeclared.request(write(1))).isCompleted();

        CompletableFuture<?> sql = undeclared.global.observer.beforeSql();

        assertThat(sql).isNotDone();
        undeclared.global.applies(actor(2), 1);
        assertThat(sql).isCompleted();
        assertThat(undeclared.request(write(2))).isNotDone();
        assertThat(undeclared.global.observer.beforeSql()).isCompleted();
    }

    @Test
    void writeToANamedDatabaseIsAwaitedThere() {
        assertThat(reader.named.observer.beforeSql()).isCompleted();
        writer.named.writes(5);

        CompletableFuture<?> request = reader.request(writer.response(null));

        assertThat(reader.global.waiting()).isZero();
        assertThat(request).isNotDone();
        reader.named.applies(writer.named.id, 5);
        assertThat(request).isCompleted();
    }

    @Test
    void responseRepeatsThePositionOfABrowserButNotThatOfAnApplication() {
        FakeProcess third = new FakeProcess(1, true, nanos);
        String cookie = write(1);
        reader.global.writes(1);
        third.global.applies(actor(3), 1);

        assertThat(third.request(reader.response(writer.positions.forCall()))).isCompleted();
        assertThat(third.request(reader.response(cookie))).isNotDone();
    }

    @Test
    void writeThatIsPassedInACircleExpires() {
        write(1);

        for (int i = 0; i < 300; i++) {
            String there = writer.positions.forCall();
            pass(Duration.ofMillis(25));
            reader.receives(there);
            String back = reader.positions.forCall();
            pass(Duration.ofMillis(25));
            writer.receives(back);
        }

        assertThat(writer.positions.forCall()).isNull();
        assertThat(reader.positions.forCall()).isNull();
    }

    @Test
    void manyWritersDisplaceNeitherOwnWritesNorTheLatestReturnedOne() {
        FakeProcess other = new FakeProcess(1, true, nanos);
        write(1);
        for (int i = 200; i < 300; i++) {
            other.global.observer.written(actor(i), 1);
            writer.positions.returned(other.response(null));
        }

        String position = requireNonNull(writer.response(null));

        assertThat(position).hasSizeLessThan(1024);
        assertThat(reader.receives(position).position().writes())
                .hasSize(Position.MAX_WRITES)
                .extracting(Position.Write::actor)
                .startsWith(actor(2), actor(299));
    }
}
