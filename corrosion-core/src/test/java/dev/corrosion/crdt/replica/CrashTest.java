package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.ModelOp.Insert;
import dev.corrosion.crdt.replica.ModelOp.OnConflict;
import dev.corrosion.crdt.replica.ModelOp.RollbackTo;
import dev.corrosion.crdt.replica.ModelOp.RowKey;
import dev.corrosion.crdt.replica.ModelOp.Savepoint;
import dev.corrosion.crdt.replica.ModelOp.Values;
import dev.corrosion.crdt.replica.ModelTable.Column;
import dev.corrosion.crdt.replica.ModelTable.ColumnType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a database keeps its identity after a crash, and uses no version twice. */
class CrashTest {

    private static final ModelTable TABLE = new ModelTable(
            "t",
            List.of(new Column("k", ColumnType.INTEGER, true, null, false)),
            List.of(new Column("c", ColumnType.NONE, false, null, false)),
            false,
            false,
            List.of());
    private static final ModelOp INSERT = new Insert(
            "t",
            List.of(new RowKey(List.of(1L))),
            List.of(new Values(Map.of("c", 5L))),
            OnConflict.ABORT,
            new Values(Map.of()));

    private final Path file;
    private ModelledNode node;

    CrashTest(@TempDir Path directory) {
        file = directory.resolve("a.db");
    }

    @BeforeEach
    void open() {
        node = new ModelledNode(file, new ActorId(new UUID(1, 1)));
        node.addTable(TABLE);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void write(ModelOp... ops) {
        node.write(List.of(ops), "1", true, false);
        node.announce();
    }

    @Test
    void keepsIdentityAfterTwoCrashesWithoutWrite() {
        write(INSERT);
        node.crash();
        node.crash();
        assertThat(node.replica.own().version()).isEqualTo(2 * Versions.BLOCK);
    }

    @Test
    void keepsIdentityIfLastVersionWasRolledBack() {
        write(new Savepoint(), INSERT, new RollbackTo());
        assertThat(node.replica.own().version()).isEqualTo(1);
        node.crash();
        assertThat(node.replica.own().version()).isEqualTo(Versions.BLOCK);
    }

    @Test
    void keepsIdentityWhenPowerFailsAfterCrash() {
        write(INSERT);
        node.crash();
        node.save();
        assertThat(node.losePower()).isTrue();
    }
}
