package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.CopyOptions.Format;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.sql.Tables.Column;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** COPY from and to the client. */
final class CopyParser {

    private final Analysis analysis;
    private final TokenReader tokens;
    private final Map<String, String> options = new HashMap<>();

    CopyParser(TokenReader tokens, Analysis analysis) {
        this.tokens = tokens;
        this.analysis = analysis;
    }

    Plan parse() {
        tokens.expect("copy");
        QueryParser queries = new QueryParser(tokens);
        if (tokens.accept("(")) {
            return out(tokens.closed(queries.parse()));
        }
        Syntax.Table table = queries.table(false);
        List<String> names = tokens.names();
        if (names.isEmpty()) {
            names = new FromAnalyzer(analysis, new NameScope(null))
                    .addTable(table, table.name()).stream()
                            .map(Column::name)
                            .filter(name ->
                                    !analysis.declaration(table.name(), name).generated())
                            .toList();
        }
        Errors.refuse(names.isEmpty(), "COPY of unknown columns", "name them");
        if (!tokens.accept("from")) {
            return out(new Syntax.Select(
                    Lists.map(names, name -> new Syntax.Item(new Syntax.Name(null, name), null)), table));
        }
        requireClient("stdin");
        List<Syntax.Value> row = IntStream.rangeClosed(1, names.size())
                .<Syntax.Value>mapToObj(Syntax.Parameter::new)
                .toList();
        PgStatement insert = analysis.plan(
                        new Syntax.Insert(table, names, new Syntax.Values(List.of(row)), null, List.of()))
                .statement();
        return result(Kind.COPY_IN, insert.sql(), insert.parameters(), names);
    }

    private Plan out(Syntax.Statement query) {
        tokens.expect("to");
        requireClient("stdout");
        Plan plan = analysis.plan(query);
        PgStatement select = plan.statement();
        Errors.refuse(
                select.kind() != Kind.QUERY || !select.parameters().isEmpty(),
                "COPY of this statement",
                "copy a query of the node's tables, without parameters");
        return result(Kind.COPY_OUT, select.sql(), select.columns(), plan.columnNames());
    }

    private void requireClient(String stream) {
        if (!tokens.accept(stream)) {
            throw new PgException("0A000", "COPY works with STDIN and STDOUT only; in psql use \\copy for files");
        }
    }

    private Plan result(Kind kind, String sql, List<@Nullable PgType> types, List<String> columns) {
        readOptions();
        tokens.expectEnd();
        boolean in = kind == Kind.COPY_IN;
        String name = options.getOrDefault("format", "text").toUpperCase(Locale.ROOT);
        if (!name.equals("TEXT") && !name.equals("CSV") && !name.equals("BINARY")) {
            throw new PgException("22023", "COPY format \"" + name + "\" not recognized");
        }
        Format format = Format.valueOf(name);
        boolean csv = format == Format.CSV;
        char quote = character("quote", '"');
        String header = options.getOrDefault("header", "false").toLowerCase(Locale.ROOT);
        Errors.require(header.matches("true|false|on|off|1|0"), "0A000", "HEADER must be true or false");
        CopyOptions copy = new CopyOptions(
                format,
                header.matches("true|on|1"),
                character("delimiter", csv ? ',' : '\t'),
                options.getOrDefault("null", csv ? "" : "\\N"),
                quote,
                character("escape", quote));
        return analysis.plan(
                new PgStatement(kind, sql, null, in ? types : List.of(), in ? List.of() : types, "COPY", copy, false),
                in ? List.of() : columns);
    }

    private char character(String option, char otherwise) {
        String value = options.get(option);
        if (value == null) {
            return otherwise;
        } else if (value.length() != 1
                || value.charAt(0) >= 0x80
                || value.charAt(0) == '\n'
                || value.charAt(0) == '\r') {
            throw new PgException("0A000", "COPY " + option + " must be one ASCII character");
        }
        return value.charAt(0);
    }

    /** Reads {@code WITH (FORMAT csv, HEADER)} or the older {@code WITH CSV HEADER}. */
    private void readOptions() {
        tokens.accept("with");
        boolean list = tokens.accept("(");
        while (!tokens.isAtEnd() && !tokens.at(")")) {
            String name = tokens.name();
            switch (name) {
                case "csv", "binary" -> options.put("format", name);
                case "format" -> options.put(name, tokens.next().text());
                case "header", "freeze" ->
                    options.put(
                            name,
                            tokens.at(",") || tokens.at(")") || !list
                                    ? "true"
                                    : tokens.next().text());
                case "delimiter", "null", "quote", "escape" -> {
                    tokens.accept("as");
                    options.put(name, tokens.text());
                }
                case "encoding" -> {
                    if (!tokens.text().replace("-", "").equalsIgnoreCase("UTF8")) {
                        throw new PgException("0A000", "COPY supports the encoding UTF8 only");
                    }
                }
                default -> throw new PgException("0A000", "the option " + name + " of COPY is not supported");
            }
            if (list && !tokens.accept(",") && !tokens.at(")")) {
                throw tokens.unexpected();
            }
        }
        if (list) {
            tokens.expect(")");
        }
    }
}
