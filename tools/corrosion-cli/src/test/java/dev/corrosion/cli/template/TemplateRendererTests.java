package dev.corrosion.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateRendererTests {

    private final List<Statement> queries = new ArrayList<>();
    private final Path source;
    private final TemplateRenderer renderer;

    TemplateRendererTests(@TempDir Path directory) {
        source = directory.resolve("a.peb");
        renderer = new TemplateRenderer(source, Path.of("a.cfg"), query -> {
            if (query.sql().equals("invalid")) {
                throw new CorrosionException("no such table");
            }
            queries.add(query);
            return List.of(Row.of(List.of("id", "title", "absent"), new byte[] {0, -1}, "a b", null));
        });
    }

    private String render(String template) throws IOException {
        Files.writeString(source, "{% set row = query('rows')[0] %}" + template);
        return renderer.render();
    }

    @Test
    void writesBlobsAsHexadecimalDigitsAndPassesThemToQueries() throws IOException {
        assertThat(render("{{ row.id }} {{ row.id | length }} {{ query('rows', row.id)[0].id == row.id }}"))
                .isEqualTo("00ff 2 true");
        assertThat(queries.get(1).parameters().get(0)).isEqualTo(new byte[] {0, -1});
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            {% include 'common.peb' %} => cannot use other files
            {% extends 'common.peb' %} => cannot use other files
            {% import 'common.peb' %} => cannot use other files
            {{ services('orders', tag='blue') }} => tag
            {{ services('orders', 'blue') }} => Only 1 argument
            {% if row.titel == 'a' %}{% endif %} => column or attribute titel
            {% if row.absent %}{% endif %} => null value
            {% if query('invalid') | length > 0 %}{% endif %} => no such table
            {{ 1 / 0 }} => by zero
            {{ row.title | slice(1, 9) }} => a.peb
            {{ row.title | split('(') }} => Unclosed group
            {% macro m() %}{{ m() }}{% endmacro %}{{ m() }} => nested too deeply
            """)
    void namesTemplateAndCause(String template, String cause) {
        assertThatThrownBy(() -> render(template))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContainingAll("a.peb", cause);
    }

    @Test
    void countsValuesWithReplacedCharacters() throws IOException {
        assertThat(render("{{ row.title }} {{ row.title | raw }} {{ row.id }}")).isEqualTo("a_b a b 00ff");
        assertThat(renderer.changedValues()).isEqualTo(1);
        render("{{ row.id }}");
        assertThat(renderer.changedValues()).isZero();
    }
}
