package dev.corrosion.node.antientropy;

import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins the parts of a version that arrive one after the other in a fetch. A version that stays in parts is written to
 * the database, and read again when it is complete.
 */
final class VersionAssembly {

    /** Estimated size beyond which the parts are passed on as they are. */
    static final long MAX_BYTES = 4L << 20;

    private final List<VersionPart> begun = new ArrayList<>();
    private long bytes;

    /** Returns the versions that are complete with these parts, and the parts that cannot be joined. */
    List<VersionPart> add(List<VersionPart> parts) {
        List<VersionPart> ready = new ArrayList<>();
        for (VersionPart part : parts) {
            bytes = (begun.isEmpty() ? 0 : bytes) + (part.isWhole() ? 0 : part.estimatedBytes());
            if (!begun.isEmpty() && (!continues(part) || bytes > MAX_BYTES)) {
                ready.addAll(begun);
                begun.clear();
            }
            if (begun.isEmpty() && (part.last() || part.fromSeq() > 0)) {
                ready.add(part);
                continue;
            }
            begun.add(part);
            if (part.last()) {
                ready.add(joined(part));
                begun.clear();
            }
        }
        return ready;
    }

    private boolean continues(VersionPart part) {
        VersionPart previous = begun.get(begun.size() - 1);
        return part.actor().equals(previous.actor())
                && part.version() == previous.version()
                && part.fromSeq() == previous.toSeq() + 1;
    }

    private VersionPart joined(VersionPart last) {
        List<Change> changes = new ArrayList<>();
        begun.forEach(part -> changes.addAll(part.changes()));
        return new VersionPart(
                last.actor(), last.version(), 0, last.toSeq(), true, changes, last.fillsCells(), last.intact());
    }
}
