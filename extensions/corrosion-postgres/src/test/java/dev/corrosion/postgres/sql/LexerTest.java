package dev.corrosion.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.postgres.sql.Token.Kind;
import dev.corrosion.postgres.type.PgException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LexerTest {

    private static List<String> texts(String sql) {
        List<String> texts = new ArrayList<>();
        for (Token token : Lexer.tokenize(sql)) {
            if (token.kind() != Kind.END) {
                texts.add(token.text());
            }
        }
        return texts;
    }

    @Test
    void splitsLikePostgres() {
        assertThat(texts("SELECT a.B,\"C\"\"d\",$1::Int<>-1 -- x\n/* /* */ */ a!=b<>-1 @>-c"))
                .containsExactly(
                        "select", "a", ".", "b", ",", "C\"d", ",", "1", "::", "int", "<>", "-", "1", "a", "<>", "b",
                        "<>", "-", "1", "@>-", "c");
    }

    @Test
    void bitStringIsRefusedWithBytesThatCanBeCopied() {
        assertThatThrownBy(() -> Lexer.tokenize("b'101'")).hasMessageEndingWith("'\\x1f'::bytea");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a", "\"a", "$$a", "$a$ $b$", "/* /* */", "E'\\'", "1x", "\"\"", "a \u0001"})
    void refusesIncompleteText(String sql) {
        assertThatThrownBy(() -> Lexer.tokenize(sql))
                .isInstanceOfSatisfying(
                        PgException.class, e -> assertThat(e.sqlState()).isEqualTo("42601"));
    }

    @Test
    void findsWrittenTokens() {
        Random random = new Random(5);
        for (int i = 0; i < 5000; i++) {
            StringBuilder sql = new StringBuilder();
            List<String> expected = new ArrayList<>();
            for (int j = random.nextInt(8); j >= 0; j--) {
                String text = text(random);
                expected.add(text);
                switch (random.nextInt(5)) {
                    case 0 -> sql.append('\'').append(text.replace("'", "''")).append('\'');
                    case 1 ->
                        sql.append("E'")
                                .append(text.replace("\\", "\\\\").replace("'", "\\'"))
                                .append('\'');
                    case 2 -> sql.append("$q$").append(text).append("$q$");
                    case 3 -> sql.append('"').append(text.replace("\"", "\"\"")).append('"');
                    default ->
                        sql.append("U&'")
                                .append(text.replace("\\", "\\\\").replace("'", "''"))
                                .append('\'');
                }
                sql.append(random.nextBoolean() ? " " : " /* ' */ ");
            }
            assertThat(texts(sql.toString())).as(sql.toString()).isEqualTo(expected);
        }
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder("x");
        for (int i = random.nextInt(6); i > 0; i--) {
            String characters = "a'\"\\ $;é\n-/*";
            text.append(characters.charAt(random.nextInt(characters.length())));
        }
        return text.toString();
    }
}
