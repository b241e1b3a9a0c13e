package dev.corrosion.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Row;
import dev.corrosion.SchemaException;
import dev.corrosion.SchemaPlan;
import dev.corrosion.SchemaPlan.RenameColumn;
import dev.corrosion.crdt.Change;
import dev.corrosion.protocol.TableDeclaration;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A database whose columns get other names keeps its values and clocks. In the schemas, {@code new<old} stands for the comment. */
@Tag("medium")
class ColumnRenamesTest extends SchemaTestBase {

    private static final String FIRST = owners("telephone TEXT, city TEXT");
    private static final String SECOND = owners("phone<telephone TEXT, city TEXT");

    private final Path directory;
    private final SchemaTestBase other;

    ColumnRenamesTest(@TempDir Path directory) {
        super(directory);
        this.directory = directory;
        other = new SchemaTestBase(directory, 2);
    }

    @AfterEach
    void closeOther() {
        other.close();
    }

    private static String commented(String sql) {
        return sql.replaceAll("(\\w+)<(\\w+)", "$1 -- @corrosion renamed-from $2\n");
    }

    private static String owners(String columns) {
        return commented("CREATE TABLE owners (id TEXT PRIMARY KEY, " + columns + ");");
    }

    private List<Change> fill(String schema) {
        migrate(schema);
        write("INSERT INTO owners VALUES ('a', '030', 'Bonn'), ('b', '1', 'Ulm'), ('c', '2', 'Jena')");
        write("UPDATE owners SET telephone = '040' WHERE id = 'b'", "DELETE FROM owners WHERE id = 'c'");
        return changes();
    }

    private void join(TableDeclaration... declarations) {
        database.writeInternal(c -> new KeptTables(c, replica.schema(), "test").learn(List.of(declarations)))
                .join();
    }

    /** Migrates as the dry run has said, and completely. */
    private SchemaPlan release(String schema) {
        SchemaPlan dryRun = SchemaMigration.plan(file, sources(schema), false);
        assertThat(migrate(schema)).isEqualTo(dryRun);
        assertThat(migrate(schema)).matches(SchemaPlan::isEmpty);
        assertThat(StoredSchema.read(file)).isNotEmpty();
        return dryRun;
    }

    private String values(String select) {
        return query(select).stream().map(Row::values).map(String::valueOf).collect(Collectors.joining());
    }

    private static void send(SchemaTestBase from, SchemaTestBase to) {
        List<Change> changes = from.changes();
        to.database.write(c -> to.replica.merges().applyVersions(c, changes)).join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renamesTwiceAndRollsBack(boolean clustered) {
        List<Change> before = fill(FIRST);
        if (clustered) {
            join();
        }

        assertThat(release(SECOND)).hasToString("rename the column telephone of the table owners to phone");
        assertThat(values("SELECT phone FROM owners")).isEqualTo("[030][040]");
        assertThat(changes()).isEqualTo(before);
        assertThat(release(owners("mobile<telephone TEXT, city TEXT")))
                .hasToString("rename the column phone of the table owners to mobile");
        assertThat(values("SELECT cid, val FROM corrosion_changes WHERE val = '030'"))
                .isEqualTo("[telephone, 030]");
        assertThat(release(FIRST)).hasToString("rename the column mobile of the table owners to telephone");
        assertThat(values("SELECT telephone FROM owners")).isEqualTo("[030][040]");
        assertThat(changes()).isEqualTo(before);
    }

    @Test
    void exchangesNamesAndChangesCase() {
        List<Change> before = fill(FIRST);
        release(owners("x<telephone TEXT, y<city TEXT"));

        release(owners("y<telephone TEXT, x<city TEXT"));
        assertThat(values("SELECT y, x FROM owners")).isEqualTo("[030, Bonn][040, Ulm]");
        release(owners("Telephone<telephone TEXT, city TEXT"));

        assertThat(query("SELECT * FROM owners").get(0).columns()).containsExactly("id", "Telephone", "city");
        assertThat(changes()).isEqualTo(before);
    }

    @Test
    void renamesKeyAndAllThatNamesColumns() {
        String schema = """
                CREATE TABLE owners (KEY! TEXT PRIMARY KEY, NUMBER! TEXT NOT NULL CHECK (NUMBER <> ''), city TEXT,
                  dial AS ('+' || NUMBER) STORED -- @corrosion expires-at NUMBER
                );
                CREATE TABLE pets (name TEXT PRIMARY KEY, HOLDER! TEXT REFERENCES owners (KEY) ON DELETE CASCADE);
                CREATE INDEX by_number ON owners (NUMBER) WHERE NUMBER > '0';
                CREATE VIEW numbers AS SELECT NUMBER FROM owners;
                CREATE VIEW outer_numbers AS SELECT NUMBER FROM numbers;
                CREATE VIEW written AS SELECT NUMBER FROM owners LEFT JOIN corrosion_members ON name = city;
                CREATE TRIGGER moved AFTER UPDATE OF NUMBER ON owners BEGIN INSERT INTO pets VALUES (NEW.NUMBER, NEW.KEY); END;
                """;
        String first = schema.replaceAll("(?<=KEY|NUMBER|HOLDER)!", "")
                .replaceAll("(?<!PRIMARY )KEY", "id")
                .replace("NUMBER", "telephone")
                .replace("HOLDER", "owner");
        String second = commented(schema.replace("KEY!", "KEY<id")
                        .replace("NUMBER!", "NUMBER<telephone")
                        .replace("HOLDER!", "HOLDER<owner"))
                .replaceAll("(?<!PRIMARY )KEY", "owner_id")
                .replace("NUMBER", "phone")
                .replace("HOLDER", "holder");
        executeInShell("CREATE VIEW corrosion_members AS SELECT 1 AS name");
        List<Change> before = fill(first);
        executeInShell("CREATE INDEX by_hand ON owners (city, telephone)");

        assertThat(release(second).toString()).doesNotContain("rebuild", "index");

        assertThat(changes()).isEqualTo(before);
        write("UPDATE owners SET phone = '050' WHERE owner_id = 'a'", "DELETE FROM owners WHERE owner_id = 'b'");
        assertThat(values("SELECT name, holder FROM pets WHERE holder = 'a'")).isEqualTo("[050, a]");
        assertThat(
                        values(
                                "SELECT dial, o.phone, w.phone FROM owners, outer_numbers o, (SELECT DISTINCT * FROM written) w"))
                .isEqualTo("[+050, 050, 050]");
        other.migrate(first);
        send(this, other);
        assertThat(other.changes()).containsExactlyInAnyOrderElementsOf(changes());
        assertThat(release(first).toString()).doesNotContain("rebuild", "index");
        assertThat(values("SELECT * FROM outer_numbers")).isEqualTo("[050]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "phone<telephone TEXT, city TEXT, email<mail TEXT",
                "phone<telephone TEXT",
                "phone<telephone TEXT DEFAULT 'none', city TEXT",
                "phone<telephone TEXT CHECK (phone <> '030'), city TEXT",
                "phone<telephone TEXT, city TEXT, email<mail TEXT NOT NULL",
                "phone<city TEXT, telephone TEXT",
                "telephone TEXT, phone TEXT",
                "phone TEXT, city TEXT",
                "phone AS (city), city TEXT",
                "city TEXT"
            })
    void keepsCellsWhenTableChangesToo(String columns) {
        List<Change> before = fill(FIRST);
        join();
        for (String start : List.of(FIRST, SECOND)) {
            migrateDestructively(start);
            migrateDestructively(owners(columns));
            assertThat(migrate(owners(columns))).matches(SchemaPlan::isEmpty);
            assertThat(changes()).containsExactlyInAnyOrderElementsOf(before);

            migrateDestructively(SECOND);
            assertThat(values("SELECT phone, city FROM owners ORDER BY id")).isEqualTo("[030, Bonn][040, Ulm]");
            assertThat(changes()).containsExactlyInAnyOrderElementsOf(before);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            telephone       | phone           | phone
            phone<telephone | mobile          | mobile
            telephone       | phone<telefone  | phone
            telephone       | phone<Telephone | phone
            telephone       | mobile<phone    | mobile
            phone<telephone | mobile<phone    | mobile
            phone<telephone | phone           | phone
            fax BLOB        | phone<telefone  | phone
            """)
    void refusesCommentThatWouldLeaveColumnEmpty(String present, String declared, String column) {
        fill(FIRST);
        migrate(owners(present + (present.contains(" ") ? "" : " TEXT") + ", city TEXT"));
        List<Row> before = schemaRows();

        assertThatThrownBy(() -> migrate(owners(declared + " TEXT, city TEXT")))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining("declare " + column + " with ")
                .hasMessageContaining("'-- @corrosion renamed-from telephone'");
        assertThat(schemaRows()).isEqualTo(before);
    }

    @Test
    void keepsValuesWithoutCommentEvenIfDestructionIsAllowed() {
        fill(FIRST);
        migrate(SECOND);

        assertThatThrownBy(() -> migrateDestructively(owners("phone TEXT, city TEXT")))
                .hasMessageContaining("renamed-from telephone");
        write("DELETE FROM owners");
        migrateDestructively(owners("phone TEXT, city TEXT"));
        write("INSERT INTO owners (id, phone) VALUES ('d', '1')");
        assertThat(changes()).extracting(Change::cid).contains("phone").doesNotContain("telephone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"telephone", "phone"})
    void adoptsTableWithEitherName(String column) {
        executeInShell(owners(column + " TEXT, city TEXT"), "INSERT INTO owners VALUES ('a', '030', 'Bonn')");

        release(SECOND);

        assertThat(values("SELECT phone FROM owners")).isEqualTo("[030]");
        assertThat(changes()).extracting(Change::cid).containsExactly("telephone", "city");
    }

    /** Such a release may also fail to start, so that the next one finds what it has done. */
    @ParameterizedTest
    @CsvSource({"telephone, false", "telephone, true", "phone<telephone, false", "phone<telephone, true"})
    void survivesReleaseThatKnowsNoWireNames(String next, boolean clustered) {
        List<Change> before = fill(owners("telephone TEXT NOT NULL, city TEXT"));
        migrate(owners("phone<telephone TEXT NOT NULL, city TEXT"));
        if (clustered) {
            join();
        }
        executeInShell(
                "INSERT INTO __corrosion_column (name, tbl, id) VALUES ('phone', 1, 2)",
                "UPDATE __corrosion_column SET name = NULL WHERE name = 'telephone'");
        close();

        SchemaTestBase opened = new SchemaTestBase(directory);
        try {
            opened.migrate(owners(next + " TEXT NOT NULL, city TEXT"));
            assertThat(opened.changes()).containsExactlyInAnyOrderElementsOf(before);
            assertThat(opened.query("SELECT * FROM owners"))
                    .map(row -> row.get(1))
                    .containsExactly("030", "040");
        } finally {
            opened.close();
        }
    }

    @Test
    void constraintThatWasAdmittedIsNotNewAfterRename() {
        String schema =
                "CREATE TABLE t (id TEXT PRIMARY KEY, %s DECIMAL(9, 2) CHECK (%s * 3 <> 0.3), %s TEXT REFERENCES gone (id));";
        migrate(schema.formatted("cost", "cost", "owner"));
        ProposedSchema next = new ProposedSchema(
                sources(commented(schema.formatted("price<cost", "price", "holder<owner"))), "test", Instant.EPOCH);

        DoubtfulConstraints doubtful = database.read(next::doubtfulConstraints);

        assertThat(next.declared.inexactChecks()).hasSize(1);
        assertThat(doubtful.checks()).isEmpty();
        assertThat(doubtful.keys()).isEmpty();
    }

    @Test
    void mergesUnderBothNames() {
        other.migrate(owners("phone<telephone TEXT CHECK (phone <> '030'), city TEXT"));
        fill(FIRST);
        send(this, other);
        assertThat(other.replica.hidden().tables()).hasSize(1);
        assertThat(other.changes()).containsExactlyInAnyOrderElementsOf(changes());

        write("UPDATE owners SET telephone = '031' WHERE id = 'a'", "INSERT INTO owners VALUES ('d', '9', '')");
        other.write(
                "UPDATE owners SET id = 'e', phone = '041' WHERE id = 'b'", "INSERT INTO owners VALUES ('d', '8', '')");
        send(this, other);
        send(other, this);

        assertThat(values("SELECT id, telephone FROM owners ORDER BY id")).isEqualTo("[a, 031][d, 9][e, 041]");
        assertThat(other.query("SELECT phone AS telephone FROM owners ORDER BY id"))
                .isEqualTo(query("SELECT telephone FROM owners ORDER BY id"));
    }

    @Test
    void keepsColumnOfOthersApartFromLocalName() {
        other.migrate(owners("telephone TEXT, phone TEXT"));
        other.write("INSERT INTO owners VALUES ('a', 'first', 'other')");
        migrate(SECOND);

        send(other, this);

        assertThat(values("SELECT phone FROM owners")).isEqualTo("[first]");
        assertThat(changes()).containsExactlyInAnyOrderElementsOf(other.changes());
    }

    @Test
    void showsFirstNameWhileTableIsNotDeclared() {
        String own = "CREATE TABLE t (id TEXT PRIMARY KEY);";
        migrate(own);
        other.migrate(SECOND);
        other.write("INSERT INTO owners VALUES ('a', '030', 'Bonn')");
        send(other, this);
        join(new ProposedSchema(sources(SECOND), "test", Instant.EPOCH).declarations.get(0));
        assertThat(values("SELECT telephone FROM owners")).isEqualTo("[030]");

        assertThat(release(own + SECOND).steps()).noneMatch(RenameColumn.class::isInstance);
        assertThat(values("SELECT phone FROM owners")).isEqualTo("[030]");
        migrate(own);

        assertThat(values("SELECT telephone FROM owners")).isEqualTo("[030]");
        assertThat(changes()).isEqualTo(other.changes());
    }
}
