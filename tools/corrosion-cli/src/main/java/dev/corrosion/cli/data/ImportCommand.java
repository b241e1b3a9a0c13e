package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.ProgressBar;
import dev.corrosion.client.CorrosionClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code corrosion import}. */
@Command(
        name = "import",
        description =
                "Inserts the rows of a CSV file, or of a file with a JSON object per line, and updates existing rows.",
        footer = {
            "The header of a CSV file has the names of the columns. Separators may be comma, semicolon, tab or |.",
            "Rows are written in transactions of 500. After an error, correct the file and import it again."
        })
public final class ImportCommand extends AgentCommand {

    /** Bytes of a pipe that are kept in memory, so that they can be checked before the first write. */
    private static final int MAX_KEPT = 16 << 20;

    @Parameters(index = "0", paramLabel = "TABLE", description = "Table to write to.")
    private String table = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "File to read; - for the standard input.")
    private String file = "";

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "Encoding of a file that is not UTF-8 and has no byte-order" + " mark, such as windows-1252.")
    private Charset encoding = StandardCharsets.UTF_8;

    @Option(
            names = "--decimal",
            paramLabel = "MARK",
            description = "Decimal mark of the file, point or comma, for numbers like 12.000.")
    private Numbers.@Nullable Mark decimal;

    @Option(
            names = "--lenient",
            description =
                    "Store text that does not fit its column, such as n/a for a number, and accept rows that end early.")
    private boolean lenient;

    @Override
    protected int run(CorrosionClient client) throws IOException {
        boolean standard = file.equals("-");
        DataFile data =
                new DataFile(standard ? "the standard input" : file, TableShape.read(client, table), decimal, lenient);
        if (data.key.isEmpty()) {
            throw new CorrosionException(table + " is a view or has no primary key: import into a table");
        }
        Path path = Path.of(file);
        if (!standard && Files.isDirectory(path)) {
            throw new CorrosionException(file + " is a directory: name a file");
        }
        if (!output.isForPeople()) {
            data.requireFormat(output.isJson());
        }
        if (output.isJson() || file.matches("(?i).*\\.(jsonl?|ndjson)")) {
            data.permitEmpty();
        }
        RowBatches batches = new RowBatches(client, data);
        try (InputStream in = standard ? System.in : Files.newInputStream(path)) {
            if (!standard && Files.isRegularFile(path)) {
                long rows = check(data, in);
                write(data, Files.newInputStream(path), batches, rows);
            } else {
                byte[] kept = in.readNBytes(MAX_KEPT);
                InputStream beginning = new ByteArrayInputStream(kept);
                if (kept.length < MAX_KEPT) {
                    write(data, beginning, batches, check(data, new ByteArrayInputStream(kept)));
                } else {
                    write(data, new SequenceInputStream(beginning, in), batches, 0);
                }
            }
        } catch (CorrosionException | CharacterCodingException e) {
            String problem = e instanceof CorrosionException
                    ? e.getMessage()
                    : data.name + " is not " + encoding + ": save it as UTF-8, or name its encoding with --encoding";
            throw new CorrosionException(problem + ". " + batches.written() + " rows before it were imported", e);
        }
        data.printNotes(output.err());
        output.err().println(batches.written() + " rows imported into " + table);
        return SUCCESS;
    }

    /** The option applies only to a file without a byte-order mark, since a script may give it for all its files. */
    private Reader text(InputStream file) throws IOException {
        BOMInputStream in = BOMInputStream.builder()
                .setInputStream(file)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get();
        Charset charset = Charsets.toCharset(in.getBOMCharsetName(), encoding);
        return new InputStreamReader(in, charset.newDecoder());
    }

    /** Reads all rows without writing them, and returns their number. */
    private long check(DataFile data, InputStream in) throws IOException {
        return data.check(text(in));
    }

    /** @param rows number of rows, or 0 if it is not known */
    private void write(DataFile data, InputStream in, RowBatches batches, long rows) throws IOException {

        long all = rows > RowBatches.MAX_ROWS ? rows : 0;
        try (in) {
            data.read(text(in), row -> {
                if (batches.add(row)) {
                    ProgressBar.show(output.err(), batches.written(), all, " rows");
                }
            });
        }
        batches.flush();
        ProgressBar.show(output.err(), all, all, " rows");
    }
}
