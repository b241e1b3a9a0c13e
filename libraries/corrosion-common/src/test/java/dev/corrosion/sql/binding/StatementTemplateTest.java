package dev.corrosion.sql.binding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatementTemplateTest {

    @Test
    void equalTextIsParsedOnce() {
        StatementTemplate first = StatementTemplate.of("SELECT " + 1);

        assertThat(StatementTemplate.of("SELECT " + 1)).isSameAs(first);
    }

    @Test
    void oldTextsAndEarlierLongOnesAreNotKept() {
        StatementTemplate first = StatementTemplate.of("SELECT 'first'");
        for (int i = 0; i < 600; i++) {
            StatementTemplate.of("SELECT " + i);
        }
        String longText = "SELECT '" + "x".repeat(5000) + "'";
        StatementTemplate earlier = StatementTemplate.of(longText);
        StatementTemplate.of(longText + ", 2");

        assertThat(StatementTemplate.of("SELECT 'first'")).isNotSameAs(first);
        assertThat(StatementTemplate.of(longText)).isNotSameAs(earlier);
    }

    @Test
    void valuesAreMatchedForEachStatement() {
        String sql = "SELECT :a, :b, :a";

        ParsedStatement one = StatementTemplate.of(sql).with(Statement.of(sql, Map.of("a", 1, "b", 2)));
        ParsedStatement other = StatementTemplate.of(sql).with(Statement.of(sql, Map.of("a", 3, "b", 4)));

        assertThat(one.sql()).isEqualTo("SELECT ?1, ?2, ?1");
        assertThat(one.values()).containsExactly(1, 2);
        assertThat(other.values()).containsExactly(3, 4);
        assertThatThrownBy(() -> StatementTemplate.of(sql).with(Statement.of(sql, Map.of("a", 1))))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("parameter :b has no value");
    }

    @Test
    void statementThatIsNotPermittedIsRefusedEachTime() {
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> StatementTemplate.of("DELETE FROM __corrosion_heads"))
                    .isInstanceOf(CorrosionException.class)
                    .hasMessageContaining("can be read, but not written");
        }
    }
}
