package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Member;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.Synchronous;
import dev.corrosion.WriteResult;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.NewerMessages;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.invariants.Convergence;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Fault;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Each check of the simulation detects a bug of its kind. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class PlantedBugsTest {

    /** Seed of a small world with few faults. */
    private static final long SEED = 19;

    private final Path directory;

    PlantedBugsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private void assertDetected(PlantedBug bug, String message) {
        assertThatThrownBy(() -> new Scenario(SEED).run(directory, bug, null))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(message);
    }

    /** Changes the database of a node without its triggers. */
    private static void corrupt(NodeRun process, String... statements) {
        try (Statement statement = process.database().backdoor().createStatement()) {
            Map<String, String> triggers = new LinkedHashMap<>();
            try (ResultSet rows =
                    statement.executeQuery("SELECT name, sql FROM sqlite_temp_schema WHERE type = 'trigger'")) {
                while (rows.next()) {
                    triggers.put(rows.getString(1), rows.getString(2));
                }
            }
            statement.executeUpdate("BEGIN");
            for (String trigger : triggers.keySet()) {
                statement.executeUpdate("DROP TRIGGER \"" + trigger + "\"");
            }
            for (String sql : statements) {
                statement.executeUpdate(sql);
            }
            for (String trigger : triggers.values()) {
                statement.executeUpdate(trigger.replaceFirst("TRIGGER", "TEMP TRIGGER"));
            }
            statement.executeUpdate("COMMIT");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Changes the database once, at the commit with this number. */
    private static PlantedBug atCommit(int number, String... statements) {
        return new PlantedBug() {
            private int commits;

            @Override
            public void committed(NodeRun process) {
                if (++commits == number) {
                    corrupt(process, statements);
                }
            }
        };
    }

    private static PlantedBug afterAgreement(String... statements) {
        return new PlantedBug() {
            @Override
            public void agreed(World world) {
                corrupt(world.running().get(0), statements);
            }
        };
    }

    /** Violates I1. */
    @Test
    void detectsMemberWhoseStateImproves() {
        assertDetected(
                new PlantedBug() {
                    private int calls;

                    @Override
                    public List<Member> members(NodeRun process, List<Member> members) {
                        return ++calls % 40 == 0 // again and again, since the member may never be seen after one time
                                ? members.stream()
                                        .map(member -> with(member, Member.State.DOWN))
                                        .toList()
                                : members;
                    }
                },
                " and then ");
    }

    private static Member with(Member member, Member.State state) {
        return new Member(
                member.id(),
                member.name(),
                member.region(),
                member.address(),
                state,
                member.incarnation(),
                member.startedAt(),
                null);
    }

    /** Violates I2. */
    @Test
    void detectsGapMissingInMemory() {
        assertDetected(
                atCommit(
                        60,
                        "INSERT INTO __corrosion_gaps SELECT actor, 1, 1 FROM __corrosion_heads WHERE head > 0 LIMIT"
                                + " 1"),
                "its tables say");
    }

    /** Violates I3. */
    @Test
    void detectsPartiallyVisibleTransaction() {
        assertDetected(atCommit(70, "UPDATE pair SET token = 'torn' WHERE part = 1"), "a part of a transaction");
    }

    /** Violates I3. */
    @Test
    void detectsRowWithoutRecord() {
        assertDetected(atCommit(70, "INSERT INTO tag VALUES ('unrecorded', 1, 'x')"), "living rows than rows");
    }

    /** Violates I4. */
    @Test
    void detectsReusedVersion() {
        assertDetected(
                new PlantedBug() {
                    private int frames;

                    @Override
                    public byte[] payload(Delivery delivery) {
                        boolean isChange = delivery.kind() == Delivery.Kind.FRAME
                                && Wire.decode(delivery.payload()) instanceof Changes;
                        return isChange && ++frames == 15 ? withFirstVersion(delivery.payload()) : delivery.payload();
                    }
                },
                "two changes have one place");
    }

    /** Returns the frame with the number of the actor's first version. */
    private static byte[] withFirstVersion(byte[] frame) {
        VersionPart part = ((Changes) Wire.decode(frame)).parts().get(0);
        List<Change> changes = part.changes().stream()
                .map(c -> new Change(
                        c.table(), c.pk(), c.cid(), c.val(), c.colVersion(), 1, c.site(), c.cl(), c.seq(), c.ts()))
                .toList();
        return Wire.encode(new Changes(
                List.of(new VersionPart(part.actor(), 1, part.fromSeq(), part.toSeq(), part.last(), changes))));
    }

    /** Violates I5. */
    @Test
    void detectsMissingEvent() {
        assertDetected(
                new PlantedBug() {
                    private int changes;

                    @Override
                    public @Nullable SubscriptionEvent event(NodeRun process, SubscriptionEvent event) {
                        return event instanceof SubscriptionEvent.RowChange && ++changes == 10 ? null : event;
                    }
                },
                "came after");
    }

    /** Violates I6. */
    @Test
    void detectsBroadcastStorm() {
        assertDetected(
                new PlantedBug() {
                    @Override
                    public int copies(Delivery delivery) {
                        return delivery.kind() == Delivery.Kind.FRAME ? 20 : 1;
                    }
                },
                "was sent");
    }

    /** Violates I7. */
    @Test
    void detectsFieldUnknownToReceiver() {
        assertDetected(
                new PlantedBug() {
                    @Override
                    public byte[] payload(Delivery delivery) {
                        return delivery.kind() == Delivery.Kind.FRAME
                                ? NewerMessages.withField(Wire.decode(delivery.payload()), "news")
                                        .complete()
                                : delivery.payload();
                    }
                },
                "does not understand");
    }

    /** Violates E1. */
    @Test
    void detectsDifferentRow() {
        assertDetected(afterAgreement("UPDATE account SET balance = balance + 1"), "only node0 has");
    }

    /** Violates E2. */
    @Test
    void detectsDifferentRecord() {
        assertDetected(
                new PlantedBug() {
                    @Override
                    public void agreed(World world) {
                        NodeRun process = world.running().get(0);
                        String table = String.valueOf(process.node()
                                .query("SELECT name FROM sqlite_schema WHERE name GLOB '__corrosion_[0-9]*_row'")
                                .get(0)
                                .get("name"));
                        corrupt(process, "UPDATE \"" + table + "\" SET cv = cv + 1");
                    }
                },
                "corrosion_changes");
    }

    /** Violates E3. */
    @Test
    void detectsNodeThatReceivesNothing() {
        assertDetected(
                new PlantedBug() {
                    private boolean healed;

                    @Override
                    public void healed(World world) {
                        healed = true;
                    }

                    @Override
                    public int copies(Delivery delivery) {
                        return healed && delivery.kind() != Delivery.Kind.DATAGRAM ? 0 : 1;
                    }
                },
                "no agreement");
    }

    /** Violates I12. */
    @Test
    void detectsWriteThatReturnsBeforeItsFlush() {
        PlantedBug bug = new PlantedBug() {
            @Override
            public Synchronous synchronous() {
                return Synchronous.NORMAL;
            }
        };

        assertThatThrownBy(() -> Scenario.withOnly(SEED, Fault.POWER_FAILURE).run(directory, bug, null))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("had returned, and is gone");
    }

    @Test
    void powerCutsLoseNoWriteThatHasReturned() {
        Scenario.withOnly(SEED, Fault.POWER_FAILURE).run(directory, null);
    }

    /** Violates E4. */
    @Test
    void detectsLostWrite() {
        assertDetected(
                new PlantedBug() {
                    @Override
                    public WriteResult acknowledged(NodeRun process, WriteResult result) {
                        return new WriteResult(
                                result.actorId(),
                                result.version() + 100_000,
                                result.rowsAffectedBy(),
                                result.returned());
                    }
                },
                "is gone");
    }

    /** Violates E5. */
    @Test
    void detectsSlowConvergence() {
        assertDetected(
                new PlantedBug() {
                    private long until;

                    @Override
                    public void healed(World world) {
                        until = world.time.now() + Convergence.BOUND.toNanos();
                    }

                    @Override
                    public int copies(Delivery delivery) {
                        return delivery.at() < until ? 0 : 1;
                    }
                },
                "to agree");
    }

    /** Violates E6. */
    @Test
    void detectsMissingRow() {
        assertDetected(
                new PlantedBug() {
                    @Override
                    public void agreed(World world) {
                        world.running().forEach(process -> corrupt(process, "DELETE FROM tag"));
                        world.running().forEach(process -> corrupt(process, "DELETE FROM account"));
                    }
                },
                "nobody deleted it");
    }

    /** Violates E7. */
    @Test
    void detectsLeftoverPartialVersions() {
        assertDetected(
                afterAgreement(
                        "INSERT INTO __corrosion_partial SELECT actor, 1, 0, 5, 0, 0, x'00' FROM __corrosion_heads"
                                + " LIMIT 1"),
                "keeps parts");
    }

    /** Violates E8. */
    @Test
    void detectsRowChangedWithoutTriggers() {
        assertDetected(
                new PlantedBug() {
                    @Override
                    public void healed(World world) {
                        // All nodes hold all versions first, so that only the data differs.
                        world.runUntil(new Agreement(world)::isReached, Scenario.CONVERGENCE);
                        corrupt(world.running().get(0), "UPDATE account SET owner = 'zzz' WHERE id < 1000");
                        world.runUntil(() -> false, Duration.ofSeconds(30));
                    }
                },
                "rows that diverged");
    }
}
