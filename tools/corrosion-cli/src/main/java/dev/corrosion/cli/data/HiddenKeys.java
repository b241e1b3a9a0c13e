package dev.corrosion.cli.data;

import dev.corrosion.Statement;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.access.ReadAccess;
import java.nio.ByteBuffer;
import java.util.Objects;
import reactor.core.publisher.Flux;

/** The rows that a node stores but does not show, because they do not fit their table. */
public final class HiddenKeys {

    private HiddenKeys() {}

    /** Returns their packed keys. */
    public static Flux<ByteBuffer> of(CorrosionClient client, String table) {
        return client.rows(Statement.of(ReadAccess.HIDDEN_KEYS, table))
                .map(row -> ByteBuffer.wrap((byte[]) Objects.requireNonNull(row.get(0))));
    }
}
