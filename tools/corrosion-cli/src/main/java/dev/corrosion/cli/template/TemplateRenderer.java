package dev.corrosion.cli.template;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TextFile;
import io.pebbletemplates.pebble.PebbleEngine;
import io.pebbletemplates.pebble.error.AttributeNotFoundException;
import io.pebbletemplates.pebble.error.PebbleException;
import io.pebbletemplates.pebble.extension.AbstractExtension;
import io.pebbletemplates.pebble.extension.Function;
import io.pebbletemplates.pebble.loader.StringLoader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Renders a template, whose syntax is that of Pebble and close to Jinja and Twig. */
final class TemplateRenderer {

    private static final String SERVICES = """
            SELECT *, iif(host LIKE '%:%' AND host NOT LIKE '[%', '[' || host || ']', host) || ':' || port AS address
            FROM healthy_instances WHERE namespace = 'default' AND service = ? ORDER BY instance_id""";

    private final Path source;
    private final PebbleEngine engine;
    private int changedValues;

    /** @param results returns the rows of a query */
    TemplateRenderer(Path source, Path target, java.util.function.Function<Statement, List<Row>> results) {
        this.source = source;
        Escaping escaping = Escaping.of(target);
        PebbleEngine.Builder builder = new PebbleEngine.Builder()
                .loader(new NoFiles())
                .cacheActive(false)
                .strictVariables(true)
                .newLineTrimming(false)
                .extension(new AbstractExtension() {
                    @Override
                    public Map<String, Function> getFunctions() {
                        return Map.of(
                                "query", new QueryFunction(null, results),
                                "services", new QueryFunction(SERVICES, results));
                    }
                });
        if (escaping != Escaping.HTML) {
            builder.addEscapingStrategy(escaping.name(), escaping.strategy(() -> changedValues++))
                    .defaultEscapingStrategy(escaping.name());
        }
        engine = builder.build();
    }

    /** @throws CorrosionException if the template is invalid, with its line */
    String render() throws IOException {
        String text = TextFile.read(Files.readAllBytes(source), source.toString());
        StringWriter rendered = new StringWriter();
        changedValues = 0;
        try {
            engine.getLiteralTemplate(LineEnds.apply(text)).evaluate(rendered);
            return rendered.toString();
        } catch (RuntimeException e) { // filters throw all kinds, depending on the data
            throw explain(e);
        } catch (StackOverflowError e) {
            throw new CorrosionException(source + ": macros or expressions are nested too deeply", e);
        }
    }

    /** Returns the number of values of the last rendering in which characters were replaced. */
    int changedValues() {
        return changedValues;
    }

    /** Pebble wraps the cause in an exception for each expression around it. */
    private CorrosionException explain(RuntimeException failure) {
        String line = "";
        String reason = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof PebbleException pebble) {
                line = pebble.getLineNumber() == null ? line : ", line " + pebble.getLineNumber();
                reason = pebble instanceof AttributeNotFoundException missing
                        ? "there is no variable, column or attribute " + missing.getAttributeName()
                        : pebble.getPebbleMessage();
            } else {
                reason += (reason.isEmpty() ? "" : ": ")
                        + (cause instanceof CorrosionException ? cause.getMessage() : cause);
                break;
            }
        }
        return new CorrosionException(source + line + ": " + reason, failure);
    }

    /** Refuses the name of a file, which Pebble would take for the text of a template. */
    private static final class NoFiles extends StringLoader {

        @Override
        public Reader getReader(String text) {
            if (text.matches("[^{\n]+")) {
                throw new CorrosionException(
                        "a template cannot use other files; copy the text of " + text + " into it");
            }
            return super.getReader(text);
        }
    }
}
