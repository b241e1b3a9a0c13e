package dev.corrosion.memory;

import dev.corrosion.CorrosionException;

/** Thrown instead of running out of memory. */
public final class HeapFullException extends CorrosionException {

    private final boolean temporary;

    HeapFullException(long bytes, boolean temporary) {
        super("the heap has no room for a request that needs " + bytes + " bytes or more: "
                + (temporary ? "try again later, " : "") + "send or ask for less at once, or raise the heap (-Xmx)");
        this.temporary = temporary;
    }

    /** Whether other requests take most of the room, so that this one may succeed later. */
    public boolean isTemporary() {
        return temporary;
    }
}
