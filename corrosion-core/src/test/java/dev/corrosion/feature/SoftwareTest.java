package dev.corrosion.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.lang.reflect.Modifier;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SoftwareTest {

    private static final Software NEWER = new Software("1.2.0-größe", Set.of(new Feature(1), new Feature(65_535)));

    @Test
    void decodesEncodedSoftware() {
        for (Software software :
                List.of(NEWER, Software.current(), Software.OLDEST, new Software(null, Set.of(new Feature(7))))) {
            assertThat(Software.decode(ByteBuffer.wrap(software.encode()))).isEqualTo(software);
        }
    }

    @Test
    void needsEachFeatureOfTheOldestRelease() {
        assertThat(Software.OLDEST.features()).hasSize(21);
        assertThat(List.of(Software.OLDEST, Software.current())).noneMatch(Software::isTooOld);
        for (Feature lacked : Software.OLDEST.features()) {
            Set<Feature> features = new HashSet<>(Feature.SUPPORTED);
            features.remove(lacked);
            assertThat(new Software("1", features).isTooOld()).isTrue();
        }
    }

    @Test
    void greetingWithoutSoftwareIsTooOld() {
        assertThat(Software.decode(ByteBuffer.allocate(0)).isTooOld()).isTrue();
    }

    @Test
    void ignoresFurtherBytes() {
        byte[] bytes = NEWER.encode();
        assertThat(Software.decode(ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + 9))))
                .isEqualTo(NEWER);
    }

    @Test
    void rejectsTruncatedBytes() {
        byte[] bytes = NEWER.encode();
        for (int length = 1; length < bytes.length; length++) {
            ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
            assertThatExceptionOfType(BufferUnderflowException.class).isThrownBy(() -> Software.decode(cut));
        }
    }

    @Test
    void replacesControlCharactersAndCutsLongVersions() {
        assertThat(new Software("1\n2\u202e3", Set.of()).version()).isEqualTo("1?2?3");
        assertThat(new Software("é".repeat(100), Set.of()).version()).isEqualTo("é".repeat(32));
    }

    @Test
    void readsVersionOfThisBuild() {
        assertThat(Software.current().version()).isNotBlank().doesNotContain("$");
        assertThat(Software.current().features()).isEqualTo(Feature.SUPPORTED);
    }

    @Test
    void supportsEachFeatureWithUniqueNumber() throws IllegalAccessException {
        List<Feature> declared = new ArrayList<>();
        for (var field : Feature.class.getFields()) {
            if (field.getType() == Feature.class && Modifier.isStatic(field.getModifiers())) {
                declared.add((Feature) field.get(null));
            }
        }
        assertThat(declared).doesNotHaveDuplicates().isSubsetOf(Feature.SUPPORTED);
    }
}
