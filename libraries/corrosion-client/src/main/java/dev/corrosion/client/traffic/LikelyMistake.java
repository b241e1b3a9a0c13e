package dev.corrosion.client.traffic;

import dev.corrosion.CorrosionException;

/** Refusal of a change of rules that may be forced. The message has advice for the command line. */
public final class LikelyMistake extends CorrosionException {

    private final String reason;

    LikelyMistake(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    LikelyMistake(String reason) {
        this(reason, reason + "; use --force to do so");
    }

    /** Returns the message without the advice. */
    public String reason() {
        return reason;
    }
}
