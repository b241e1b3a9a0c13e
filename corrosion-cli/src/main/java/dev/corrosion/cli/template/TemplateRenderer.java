package dev.corrosion.cli.template;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TextFile;
import io.pebbletemplates.pebble.PebbleEngine;
import io.pebbletemplates.pebble.error.PebbleException;
import io.pebbletemplates.pebble.extension.AbstractExtension;
import io.pebbletemplates.pebble.extension.Function;
import io.pebbletemplates.pebble.loader.StringLoader;
import java.io.IOException;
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

    /** @param results returns the rows of a query */
    TemplateRenderer(Path source, Path target, java.util.function.Function<Statement, List<Row>> results) {
        this.source = source;
        Escaping escaping = Escaping.of(target);
        PebbleEngine.Builder builder = new PebbleEngine.Builder()
                .loader(new StringLoader())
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
            builder.addEscapingStrategy(escaping.name(), escaping.strategy()).defaultEscapingStrategy(escaping.name());
        }
        engine = builder.build();
    }

    /** @throws CorrosionException if the template is invalid, with its line */
    String render() throws IOException {
        String text = TextFile.read(Files.readAllBytes(source), source.toString());
        StringWriter rendered = new StringWriter();
        try {
            engine.getTemplate(LineEnds.apply(text)).evaluate(rendered);
            return rendered.toString();
        } catch (PebbleException e) {
            if (e.getCause() instanceof CorrosionException cause) {
                throw cause;
            }
            throw new CorrosionException(
                    source + (e.getLineNumber() == null ? "" : ", line " + e.getLineNumber()) + ": "
                            + e.getPebbleMessage(),
                    e);
        }
    }
}
