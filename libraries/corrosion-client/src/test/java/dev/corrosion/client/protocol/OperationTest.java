package dev.corrosion.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OperationTest {

    @Test
    void everyOperationHasResultType() {
        assertThat(Operation.class.getPermittedSubclasses()).allMatch(Operation.RESULT_TYPES::containsKey);
    }

    @Test
    void recordsForNativeImagesIncludeAllResults() {
        assertThat(SessionCodec.records())
                .containsAll(Operation.RESULT_TYPES.values().stream()
                        .filter(Class::isRecord)
                        .toList());
    }
}
