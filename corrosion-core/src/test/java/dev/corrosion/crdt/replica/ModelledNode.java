package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.replica.ReferenceModel.RejectedException;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.node.ReceivingNode;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Modelled site that merges whole versions like a node, and may lose writes that are not durable. */
final class ModelledNode extends ModelledSite {

    private ModelVersions versions = new ModelVersions();
    private ReceivingNode receiving;

    /** Last version that has been announced to other nodes. */
    private long announced;

    /** Last version ever assigned under this identity. */
    private long highest;

    private @Nullable Saved saved;

    /** Copy of the database with the state of its model. */
    private record Saved(DatabaseFiles files, ReferenceModel model, ModelVersions versions, long announced) {}

    ModelledNode(Path file, ActorId actor) {
        super(file, new ReferenceModel(actor, true));
        receiving = ReceivingNode.open(database, replica);
    }

    /** Returns the versions of all actors that the node has. */
    Map<ActorId, ActorVersions> holds() {
        return receiving.holds();
    }

    /** Executes a transaction and returns the message to send after {@link #announce}, or null. */
    @Nullable Message write(List<ModelOp> ops, String ts, boolean proceed, boolean rollBack) {
        List<Change> changes = transaction(ops, ts, proceed, rollBack);
        highest = Math.max(highest, model.version);
        if (changes.isEmpty()) {
            return null;
        }
        long toSeq = changes.get(changes.size() - 1).seq();
        return new Changes(List.of(new VersionPart(model.self, model.version, 0, toSeq, true, changes)));
    }

    /** Announces all versions, as after a flush to disk. */
    void announce() {
        announced = model.version;
        replica.own().announced(announced);
        receiving.ownCommitted(announced);
    }

    boolean hasUnannounced() {
        return announced < model.version;
    }

    /** Receives a message, which is encoded and decoded before. */
    void receive(Message message) {
        Message arrived = Wire.decode(Wire.encode(message));
        receiving.receive(arrived);
        if (arrived instanceof Changes changes) {
            changes.parts().forEach(this::expect);
        } else if (arrived instanceof EmptyVersions empty && !empty.actor().equals(model.self)) {
            empty.ranges().forEach(range -> versions.merged(empty.actor(), range.first(), range.last()));
        }
        compare();
    }

    private void expect(VersionPart part) {
        List<Change> changes = part.actor().equals(model.self) ? null : versions.take(part);
        if (changes == null) {
            return;
        }
        try {
            model.merge(changes);
        } catch (RejectedException e) {
            throw new DivergedException("should be refused: " + e.getMessage());
        }
    }

    @Override
    void compare() {
        super.compare();
        requireEqual(
                "versions", versions.mergedOfOthers(model.self), ModelVersions.shown(receiving.holds(), model.self));
        requireEqual("rejected versions", List.of(), receiving.rejections());
        if (receiving.isOlderCopy()) {
            throw new DivergedException("others know versions of it that it never made");
        }
    }

    // requests of other nodes

    /** Returns messages with all versions that another node lacks. */
    List<Message> missingAt(ModelledNode other, int maxBytes) {
        List<Message> messages = new ArrayList<>();
        holds().forEach((actor, mine) -> {
            if (!actor.equals(other.model.self)) {
                ActorVersions theirs = other.holds().getOrDefault(actor, ActorVersions.NONE);
                for (VersionRange range : mine.missingAt(theirs).ranges()) {
                    messages.addAll(database.read(c -> read(c, actor, range, maxBytes)));
                }
            }
        });
        return messages;
    }

    private List<Message> read(Connection connection, ActorId actor, VersionRange range, int maxBytes)
            throws SQLException {
        List<Message> messages = new ArrayList<>();
        try (ChangeReader reader = ChangeReader.of(connection, replica.tables())) {
            for (long version = range.first(); version <= range.last(); version++) {
                long next = reader.nextSurviving(actor, version, range.last());
                if (next != version) {
                    long end = next == 0 ? range.last() : next - 1;
                    messages.add(new EmptyVersions(actor, List.of(new VersionRange(version, end))));
                    version = end;
                    continue;
                }
                VersionPart part = read(reader, actor, version, 0, maxBytes);
                if (part.isWhole() && part.changes().isEmpty()) {
                    messages.add(new EmptyVersions(actor, List.of(new VersionRange(version, version))));
                    continue;
                }
                messages.add(new Changes(List.of(part)));
                while (!part.last()) {
                    part = read(reader, actor, version, part.toSeq() + 1, maxBytes);
                    messages.add(new Changes(List.of(part)));
                }
            }
        }
        return messages;
    }

    /** Reads the part of a version that begins at a seq. */
    VersionPart part(ActorId actor, long version, long fromSeq, int maxBytes) {
        return database.read(c -> {
            try (ChangeReader reader = ChangeReader.of(c, replica.tables())) {
                return read(reader, actor, version, fromSeq, maxBytes);
            }
        });
    }

    private static VersionPart read(ChangeReader reader, ActorId actor, long version, long fromSeq, int maxBytes)
            throws SQLException {
        ChangePage page = reader.read(actor, version, fromSeq, maxBytes);
        List<Change> changes = page.changes();
        if (!page.complete()) {
            throw new DivergedException("version " + version + " of " + actor + " cannot be explained");
        }
        long toSeq =
                changes.isEmpty() ? fromSeq : changes.get(changes.size() - 1).seq();
        return new VersionPart(actor, version, fromSeq, toSeq, page.last(), changes);
    }

    /** Describes parked changes, incomplete versions and gaps. */
    List<String> unfinished() {
        List<String> left = new ArrayList<>(database.read(ParkedChangesTest::parkedColumns));
        database.read(PartialVersions::list)
                .forEach((actor, parts) -> left.add("parts of versions " + parts + " of " + actor));
        holds().forEach((actor, held) -> {
            if (!held.gaps().isEmpty()) {
                left.add("versions " + held.gaps() + " of " + actor + " are missing");
            }
        });
        return left;
    }

    // restarts

    @Override
    void reopen() {
        database.close();
        open(ModelledNode::noNewIdentity);
        checkOpened();
    }

    private static ActorId noNewIdentity() {
        throw new DivergedException("takes a new identity");
    }

    /** Resets the model after opening, and checks that no version is assigned twice (V7). */
    private void checkOpened() {
        receiving = ReceivingNode.open(database, replica);
        if (replica.own().version() < highest) {
            throw new DivergedException("goes on at version " + replica.own().version() + " after " + highest);
        }
        model.version = replica.own().version();
        highest = model.version;
        announced = model.version;
        compare();
    }

    /** Saves a copy of the database for {@link #losePower} and {@link #restoreOlder}. */
    void save() {
        saved = new Saved(copyFiles(), model.copy(model.self), versions.copy(), announced);
    }

    private DatabaseFiles copyFiles() {
        // on the writer thread, so that no checkpoint runs meanwhile
        return database.writeInternal(c -> DatabaseFiles.read(file)).join();
    }

    /** Simulates the end of the process, which leaves the files as they are. */
    void crash() {
        DatabaseFiles files = copyFiles();
        database.close();
        files.writeBack(file, true);
        open(ModelledNode::noNewIdentity);
        checkOpened();
    }

    /**
     * Simulates a power failure that loses all writes since {@link #save}. Returns false without a copy, or if a
     * version was announced since.
     */
    boolean losePower() {
        Saved last = saved;
        if (last == null || last.announced() != announced || !last.model().self.equals(model.self)) {
            return false;
        }
        DatabaseFiles now = copyFiles();
        database.close();
        new DatabaseFiles(last.files().database(), last.files().wal(), now.actor()).writeBack(file, true);
        model = last.model().copy(model.self);
        versions = last.versions().copy();
        open(ModelledNode::noNewIdentity);
        checkOpened();
        return true;
    }

    /**
     * Restores the copy of {@link #save}, which becomes another actor (V8). Returns false without a copy, or if no
     * version was announced since.
     */
    boolean restoreOlder(Supplier<ActorId> newActor) {
        Saved last = saved;
        if (last == null || last.announced() == announced || !last.model().self.equals(model.self)) {
            return false;
        }
        saved = null;
        database.close();
        last.files().writeBack(file, false);
        ActorId before = model.self;
        long version = last.model().version;
        open(newActor);
        model = last.model().copy(replica.own().id());
        model.version = 0;
        highest = 0;
        versions = last.versions().copy();
        versions.merged(before, 1, version);
        checkOpened();
        return true;
    }
}
