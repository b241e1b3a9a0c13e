package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.VersionRange;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RejectedVersionsTest {

    private static final ActorId LIAR = new ActorId(new UUID(6, 6));
    private static final ActorId OTHER = new ActorId(new UUID(7, 7));

    private final RejectedVersions rejections = new RejectedVersions();

    @Tag("medium")
    @Test
    void limitsRememberedVersionsUntilSomeAreRemoved() {
        for (int i = 1; i <= RejectedVersions.MAX_RANGES; i++) {
            assertThat(rejections.add(LIAR, 2L * i, "no such table")).isTrue();
        }
        assertThat(rejections.add(LIAR, 2, "no such table")).isFalse();
        assertThat(rejections.describe()).hasSize(100);

        assertThat(rejections.add(OTHER, 1, "no such table")).isTrue();
        assertThat(rejections.add(OTHER, 1, "no such table"))
                .as("not remembered")
                .isTrue();
        assertThat(rejections.of(OTHER).contains(1)).isFalse();

        rejections.remove(LIAR, List.of(new VersionRange(1, 100)));

        rejections.add(OTHER, 1, "no such table");
        assertThat(rejections.add(OTHER, 1, "no such table")).isFalse();
        assertThat(rejections.of(OTHER).contains(1)).isTrue();
    }
}
