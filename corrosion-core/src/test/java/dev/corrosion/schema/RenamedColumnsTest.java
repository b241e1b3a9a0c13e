package dev.corrosion.schema;

import static dev.corrosion.schema.SchemaTestBase.sources;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.SchemaException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the comment {@code renamed-from} is read. */
class RenamedColumnsTest {

    private static ProposedSchema read(String columns) {
        String sql = "CREATE TABLE owners (\nid TEXT PRIMARY KEY" + columns.replace("~", "\n") + "\n);";
        return new ProposedSchema(sources(sql), "clinic", Instant.EPOCH);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",~phone TEXT -- @corrosion renamed-from telephone",
                ",~phone TEXT, -- @corrosion renamed-from telephone~city TEXT",
                "~, phone TEXT -- @corrosion renamed-from telephone~, city TEXT",
                ", phone TEXT /* @corrosion renamed-from telephone */, city TEXT",
                ",~phone TEXT~-- @corrosion renamed-from telephone~NOT NULL",
                ",~\"phone\" TEXT --@Corrosion: Renamed-From  \"telephone\"\r",
                ",~phone TEXT -- corrosion renamed-from [telephone]",
                ",~phone TEXT, -- @corrosion renamed-from telephone~city TEXT -- @corrosion renamed-from city"
            })
    void findsColumn(String columns) {
        ProposedSchema schema = read(columns);

        assertThat(schema.declared.tables().get(0).names().asMap()).isEqualTo(Map.of("phone", "telephone"));
        assertThat(schema.declared.table("owners").orElseThrow().names().local("telephone"))
                .isEqualTo("phone");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ,~-- @corrosion renamed-from telephone~phone TEXT | line 3: '@corrosion renamed-from telephone' belongs to no column
            , /* @corrosion renamed-from telephone */ phone TEXT | belongs to no column
            , phone TEXT, CHECK (phone) -- @corrosion renamed-from telephone | belongs to no column
            ,~phone TEXT -- @corrosion renamed-from | exactly one earlier name
            ,~mobile TEXT -- @corrosion renamed-from telephone, phone | Write the first name
            ,~mobile /* @corrosion renamed-from phone */ TEXT -- @corrosion renamed-from telephone | Write the first name
            ,~phone AS (id) -- @corrosion renamed-from telephone | generated column phone
            ,~phone TEXT -- @corrosion renamed-from "-1" | no column can have had
            ,~a, -- @corrosion renamed-from c~b -- @corrosion renamed-from C | on two columns
            ,~phone TEXT, -- @corrosion renamed-from telephone~Telephone INT | the column Telephone takes the name that the column phone has on the wire
            ,~phone, -- @corrosion renamed-from telephone~telephone -- @corrosion renamed-from fax | Give telephone another name
            ,~owner -- @corrosion renamed-from id | the column id takes the name
            ,~ends -- @corrosion renamed-from until~-- @corrosion expires-at until | expires-at names no column
            """)
    void refuses(String columns, String message) {
        assertThatThrownBy(() -> read(columns))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining(message);
    }

    @Test
    void declaresSameTableToCluster() {
        ProposedSchema before =
                read(",~size TEXT NOT NULL CHECK (length(size) > 2 AND CAST(owners.Size AS length) <> 'length')");
        ProposedSchema after = read(",~length TEXT NOT NULL -- @corrosion renamed-from size~"
                + "CHECK (length(length) > 2 AND CAST(owners.\"length\" AS length) <> 'length')");

        assertThat(after.declarations).isEqualTo(before.declarations);
    }
}
