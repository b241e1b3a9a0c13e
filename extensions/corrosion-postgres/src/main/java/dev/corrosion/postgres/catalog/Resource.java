package dev.corrosion.postgres.catalog;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/** Files of this package that describe the catalogue. */
final class Resource {

    private Resource() {}

    static String text(String name) {
        try (InputStream in = Objects.requireNonNull(Resource.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines that are neither empty nor comments. */
    static List<String> lines(String name) {
        return text(name)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /** Runs the statements of a SQL file. */
    static void run(Connection connection, String name) throws SQLException {
        String text = text(name);
        int start = 0;
        for (SqlToken token : SqlTokenizer.tokenizeStored(text)) {
            if (token.kind() == SqlToken.Kind.SEMICOLON) {
                PlainSql.execute(connection, text.substring(start, token.start()));
                start = token.end();
            }
        }
    }
}
