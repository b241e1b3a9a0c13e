package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.http.ApiRequest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

/** Indexes of responses, and when a blocking query is answered. */
@NullUnmarked
class ResponseIndexesTests {

    private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

    private final ResponseIndexes indexes = new ResponseIndexes(Clock.fixed(START, ZoneOffset.UTC));

    @Test
    void indexIncreasesOnlyWhenContentChanges() {
        long first = index(indexes, "a", 0);
        assertThat(index(indexes, "a", 0)).isEqualTo(first);
        long second = index(indexes, "b", 0);
        assertThat(second).isGreaterThan(first);
        // Returning to earlier content is a change, too.
        assertThat(index(indexes, "a", 0)).isGreaterThan(second).isLessThan(1L << 53);
    }

    @Test
    void indexIncreasesAcrossRestarts() {
        long before = index(indexes, "a", 0);
        Clock later = Clock.fixed(START.plusSeconds(1), ZoneOffset.UTC);
        assertThat(index(new ResponseIndexes(later), "b", 0)).isGreaterThan(before);
    }

    @Test
    void indexesAreComparableBetweenNodes() {
        ResponseIndexes other = new ResponseIndexes(Clock.fixed(START.minusSeconds(30), ZoneOffset.UTC));
        long localIndex = index(indexes, "a", 0);
        assertThat(isCurrent(Map.of("index", "" + localIndex), "a")).isTrue();
        assertThat(isCurrent(Map.of("index", "" + localIndex), "b")).isFalse();
        long remoteIndex = index(other, "b", localIndex);
        assertThat(remoteIndex).isGreaterThan(localIndex);
        assertThat(index(indexes, "a", remoteIndex)).isGreaterThan(remoteIndex);
        // Clocks do not differ that much. The client starts over, as Consul's clients do when an index decreases.
        assertThat(index(indexes, "c", Long.MAX_VALUE)).isLessThan(1L << 53);
        assertThat(index(indexes, "c", -1)).isLessThan(1L << 53);
    }

    @Test
    void unknownIndexIsNotCurrent() {
        for (String index : List.of("", "0", "1", "6", "261144", "18446744073709551615")) {
            assertThat(isCurrent(Map.of("index", index), "a")).isFalse();
        }
        String hash = SerializedResponse.of("a").hash();
        assertThat(isCurrent(Map.of("hash", hash), "a")).isTrue();
        assertThat(isCurrent(Map.of("hash", hash), "b")).isFalse();
    }

    @Test
    void parsesWaitTimeLikeConsul() {
        assertMaxWait(Map.of(), Duration.ofMinutes(5));
        assertMaxWait(Map.of("wait", "0"), Duration.ofMinutes(5));
        assertMaxWait(Map.of("wait", "1m30s"), Duration.ofSeconds(90));
        assertMaxWait(Map.of("wait", "60000ms"), Duration.ofMinutes(1));
        assertMaxWait(Map.of("wait", "24h"), Duration.ofMinutes(10));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of("wait", "soon")))
                .withMessageContaining("Invalid wait 'soon'; it must be a duration");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of("index", "-1")))
                .withMessageContaining("Invalid index '-1'; it must be a whole number");
    }

    /** Includes up to 1/16 of random jitter. */
    private static void assertMaxWait(Map<String, String> query, Duration expected) {
        assertThat(options(query).maxWait())
                .isBetween(expected, expected.plus(expected.dividedBy(16)))
                .isNotEqualTo(expected);
    }

    private static BlockingQueryOptions options(Map<String, String> query) {
        return BlockingQueryOptions.of(
                new Call("GET", "/v1/catalog/services", query, ApiRequest.each(query), new byte[0], null),
                new Random(1));
    }

    private static boolean isCurrent(Map<String, String> query, String content) {
        return ResponseIndexes.isCurrent(options(query), SerializedResponse.of(content));
    }

    private static long index(ResponseIndexes indexes, String content, long before) {
        ReadParameters parameters =
                new ReadParameters("/v1/catalog/services", "default", List.of(), List.of(), false, "");
        return indexes.index(parameters, SerializedResponse.of(content), before);
    }
}
