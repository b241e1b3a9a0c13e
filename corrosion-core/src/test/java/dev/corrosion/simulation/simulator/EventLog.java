package dev.corrosion.simulation.simulator;

import dev.corrosion.protocol.Wire;
import dev.corrosion.simulation.VirtualTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hash of all events in order, which is the same for two runs of one seed. */
public final class EventLog {

    private static @Nullable Consumer<String> recorder;

    private final VirtualTime time;
    private final @Nullable Consumer<String> trace;
    private final MessageDigest digest;
    private long events;

    /** @param trace receives a description of every event, if present */
    EventLog(VirtualTime time, @Nullable Consumer<String> trace) {
        this.time = time;
        this.trace = trace;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Passes on a line for each event of all worlds that the action runs. */
    public static void recording(Consumer<String> lines, Runnable action) {
        recorder = lines;
        try {
            action.run();
        } finally {
            recorder = null;
        }
    }

    void note(String what, byte[] content) {
        events++;
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(time.now()).array());
        digest.update(what.getBytes(StandardCharsets.UTF_8));
        digest.update(content);
        if (recorder != null) {
            recorder.accept(time.now() + " " + what + " " + Arrays.hashCode(content));
        }
        if (trace != null) {
            String description = content.length == 0 ? "" : Wire.decode(content).toString();
            trace.accept(String.format("%.6f %s %s", time.now() / 1e9, what, description));
        }
    }

    public void note(String what) {
        note(what, new byte[0]);
    }

    public long events() {
        return events;
    }

    /** Returns the hash of all events. No events can be added afterwards. */
    public String hash() {
        return HexFormat.of().formatHex(digest.digest());
    }
}
