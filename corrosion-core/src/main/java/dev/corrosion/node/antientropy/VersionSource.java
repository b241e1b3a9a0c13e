package dev.corrosion.node.antientropy;

import dev.corrosion.feature.Software;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.runtime.StreamedResponse;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.store.Database;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Versions requested by a peer. The response is aborted when a concurrent change could make them incomplete. */
final class VersionSource implements StreamedResponse.Source {

    /** Limit of one response, so that the peer has to queue again and others get their turn. */
    static final long MAX_CHANGES_BYTES = 8L << 20;

    private final Software receiver;
    private final Database database;
    private final VersionReader reader;
    private final Horizon horizon;
    private final Supplier<Horizon> horizonNow;
    private final BooleanSupplier sameContent;

    /**
     * Creates the source for a peer that has been compared with.
     *
     * @param horizon horizon at the comparison
     * @param horizonNow returns the current horizon; once it has moved, nothing more is sent
     * @param sameContent whether the reader's tables are still those of the database
     */
    VersionSource(
            Software receiver,
            Database database,
            VersionReader reader,
            Horizon horizon,
            Supplier<Horizon> horizonNow,
            BooleanSupplier sameContent) {
        this.receiver = receiver;
        this.database = database;
        this.reader = reader;
        this.horizon = horizon;
        this.horizonNow = horizonNow;
        this.sameContent = sameContent;
    }

    @Override
    public byte[] encode(Message message) {
        return Wire.encode(message, receiver);
    }

    @Override
    public @Nullable List<Message> next() {
        if (reader.isDone() || (reader.bytes() >= MAX_CHANGES_BYTES && reader.isBetweenVersions())) {
            return null;
        }
        // Between commits, so that the ledger which the peer asks for next has every version that the frame reflects.
        List<Message> messages = database.readBetweenCommits(() -> {}, reader::read);
        if (!horizonNow.get().equals(horizon)) {
            // Tombstones collected since may be missing in the frame, and the peer does not know that.
            throw new CancellationException("tombstones were collected meanwhile");
        }
        if (!sameContent.getAsBoolean()) {
            throw new CancellationException("the database was replaced meanwhile");
        }
        return messages;
    }
}
