package dev.corrosion.http;

import dev.corrosion.Backup;
import dev.corrosion.Corrosion;
import dev.corrosion.client.protocol.Operation.BackupPart;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Quietly;
import dev.corrosion.internal.Sha256;
import dev.corrosion.internal.SlicedIo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.HexFormat;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.SynchronousSink;

/** Makes backups beside the database and sends them to clients, one at a time. */
final class BackupStream {

    private static final Logger log = LoggerFactory.getLogger(BackupStream.class);

    private static final int PART_BYTES = 256 << 10;

    /** Follows the name of the database. The node deletes such files when it starts. */
    private static final String SUFFIX = ".snapshot-backup-";

    private final Corrosion corrosion;
    private final Gate gate = new Gate(1, "another backup is being made; repeat this one afterwards");

    BackupStream(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    /** Returns the progress and then the content. The backup is cancelled and deleted with the subscription. */
    Flux<BackupPart> open() {
        return Flux.using(gate::enter, permit -> parts(), Gate.Place::close).subscribeOn(Pool.elastic());
    }

    private Flux<BackupPart> parts() {
        Path database = corrosion.status().database();
        Path file = database.resolveSibling(database.getFileName() + SUFFIX + UUID.randomUUID());
        Flux<BackupPart> making = Flux.create(sink -> make(file, sink), FluxSink.OverflowStrategy.LATEST);
        return making.concatWith(Flux.defer(() -> content(file))).doFinally(signal -> delete(file));
    }

    private void make(Path file, FluxSink<BackupPart> sink) {
        Backup backup =
                corrosion.backup(file, (written, expected) -> sink.next(new BackupPart(written, expected, null, null)));
        if (sink.isCancelled()) {
            delete(backup.file());
        }
        sink.complete();
    }

    private static Flux<BackupPart> content(Path file) {
        return Flux.generate(() -> new Content(file), Content::next, content -> Quietly.close(content.in));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            log.warn("Failed to delete the sent backup {}: {}", file, e.toString());
        }
    }

    /** Reads the file in parts. */
    private static final class Content {

        private final long size;
        private final DigestInputStream in;
        private long sent;

        private Content(Path file) throws IOException {
            this.size = Files.size(file);
            this.in = new DigestInputStream(SlicedIo.input(file), Sha256.newDigest());
        }

        private Content next(SynchronousSink<BackupPart> sink) {
            try {
                byte[] bytes = in.readNBytes(PART_BYTES);
                sent += bytes.length;
                boolean last = sent == size;
                String hash =
                        last ? HexFormat.of().formatHex(in.getMessageDigest().digest()) : null;
                sink.next(new BackupPart(sent, size, bytes, hash));
                if (last) {
                    sink.complete();
                }
            } catch (IOException e) {
                sink.error(e);
            }
            return this;
        }
    }
}
