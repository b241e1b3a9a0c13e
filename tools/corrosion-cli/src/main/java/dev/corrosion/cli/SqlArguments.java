package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.TextFile;
import dev.corrosion.cli.support.Cells;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Parameters;

/** SQL statement with its parameters. */
final class SqlArguments {

    @Parameters(index = "0", paramLabel = "SQL", description = "The statement; - reads it from the standard input.")
    private String sql = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "VALUE",
            description = "Values for the parameters ? in the statement, as text. A BLOB is written as \\x followed by"
                    + " hexadecimal digits.")
    private List<String> values = List.of();

    Statement statement() throws IOException {
        String text = sql.equals("-") ? TextFile.read(System.in.readAllBytes(), "the standard input") : sql;
        if (text.isBlank()) {
            throw new CorrosionException("the SQL statement is empty");
        }
        return Statement.of(text, values.stream().map(Cells::parseBlob).toArray());
    }
}
