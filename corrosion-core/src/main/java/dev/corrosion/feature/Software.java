package dev.corrosion.feature;

import dev.corrosion.internal.BuildVersion;
import dev.corrosion.internal.Texts;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Version and features of the software that a node runs. Nodes announce them when a link is opened.
 *
 * @param version version of the build, at most {@link #MAX_VERSION_BYTES} in UTF-8; null if not announced
 * @param features supported features, including those unknown to this node
 */
public record Software(@Nullable String version, Set<Feature> features) {

    /** Maximum length of a version in UTF-8. Longer ones are cut. */
    public static final int MAX_VERSION_BYTES = 64;

    /** The oldest release that a peer may run. A node refuses a peer that lacks one of its features. */
    public static final Software OLDEST = new Software("ea968285", Feature.upTo(21));

    private static final int MAX_FEATURES = 0xFF;

    private static final Software CURRENT = new Software(BuildVersion.seenBy(Software.class), Feature.SUPPORTED);

    public Software {
        version = version == null || version.isEmpty() ? null : printable(version);
        features = Set.copyOf(features);
        if (features.size() > MAX_FEATURES) {
            throw new IllegalArgumentException(
                    features.size() + " features, but at most " + MAX_FEATURES + " are allowed");
        }
    }

    /** Returns the software of this process. */
    public static Software current() {
        return CURRENT;
    }

    public boolean understands(Feature feature) {
        return features.contains(feature);
    }

    public boolean isTooOld() {
        return !features.containsAll(OLDEST.features);
    }

    /**
     * Encodes the software for the greeting: length of the version (u8), the version in UTF-8, number of features (u8),
     * and each feature (u16).
     */
    public byte[] encode() {
        byte[] text = version == null ? new byte[0] : version.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(1 + text.length + 1 + features.size() * Short.BYTES)
                .put((byte) text.length)
                .put(text)
                .put((byte) features.size());
        features.stream().mapToInt(Feature::number).sorted().forEach(number -> bytes.putShort((short) number));
        return bytes.array();
    }

    /**
     * Decodes what {@link #encode} has written. Ignores further bytes, so that later releases can append fields.
     *
     * @throws BufferUnderflowException if the bytes are truncated
     */
    public static Software decode(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return new Software(null, Set.of()); // too old, but not malformed: the refusal must name the right cause
        }
        byte[] version = new byte[bytes.get() & 0xFF];
        bytes.get(version);
        Set<Feature> features = new HashSet<>();
        for (int left = bytes.get() & 0xFF; left > 0; left--) {
            int number = bytes.getShort() & Feature.MAX_NUMBER;
            if (number > 0) {
                features.add(new Feature(number));
            }
        }
        return new Software(new String(version, StandardCharsets.UTF_8), features);
    }

    /**
     * Returns a version without control characters and cut to the maximum length, so that it can be logged and stored.
     */
    public static String printable(String version) {
        String printable = Texts.printable(version);
        while (printable.getBytes(StandardCharsets.UTF_8).length > MAX_VERSION_BYTES) {
            printable = printable.substring(0, printable.offsetByCodePoints(printable.length(), -1));
        }
        return printable;
    }
}
