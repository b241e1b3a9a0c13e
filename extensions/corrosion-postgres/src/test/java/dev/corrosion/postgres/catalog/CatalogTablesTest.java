package dev.corrosion.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.postgres.type.PgType;
import org.junit.jupiter.api.Test;

class CatalogTablesTest {

    @Test
    void hasTheTypesOfColumns() {
        assertThat(CatalogTables.columns("pg_catalog", "pg_index"))
                .containsEntry("indexrelid", PgType.OID)
                .containsEntry("indisunique", PgType.BOOL)
                .containsEntry("indkey", PgType.INT2VECTOR);
        assertThat(CatalogTables.columns("pg_catalog", "pg_class"))
                .containsEntry("relname", PgType.NAME)
                .containsEntry("relkind", PgType.CHAR)
                .containsEntry("reloptions", PgType.TEXT_ARRAY);
        assertThat(CatalogTables.columns("information_schema", "tables"))
                .hasSize(12)
                .containsEntry("table_catalog", PgType.NAME);
    }

    @Test
    void doesNotKnowOtherTables() {
        assertThat(CatalogTables.columns("pg_catalog", "tables")).isNull();
    }
}
