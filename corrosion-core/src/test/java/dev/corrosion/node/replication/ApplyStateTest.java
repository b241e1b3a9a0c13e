package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplyStateTest {

    /** A dash is a transition that is refused. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # from     | gather    | hurry      | apply all | apply some | overtake   | end of the batch
            IDLE       | GATHERING | DUE        | APPLYING  | APPLYING   | OVERTAKING | -
            GATHERING  | GATHERING | DUE        | APPLYING  | APPLYING   | OVERTAKING | -
            DUE        | -         | DUE        | APPLYING  | HURRYING   | OVERTAKING | -
            APPLYING   | -         | HURRYING   | -         | -          | -          | IDLE
            HURRYING   | -         | HURRYING   | -         | -          | -          | DUE
            OVERTAKING | -         | OVERTAKING | -         | -          | -          | OVERTAKEN
            OVERTAKEN  | -         | OVERTAKEN  | APPLYING  | HURRYING   | -          | -
            """)
    void transitions(
            ApplyState from, String gather, String hurry, String all, String some, String overtake, String end) {
        List<Supplier<ApplyState>> events = List.of(
                from::gather,
                from::hurry,
                () -> from.apply(false),
                () -> from.apply(true),
                from::overtake,
                from::endBatch);

        assertThat(events).map(ApplyStateTest::outcome).containsExactly(gather, hurry, all, some, overtake, end);
    }

    private static String outcome(Supplier<ApplyState> event) {
        try {
            return event.get().name();
        } catch (IllegalStateException e) {
            return "-";
        }
    }
}
