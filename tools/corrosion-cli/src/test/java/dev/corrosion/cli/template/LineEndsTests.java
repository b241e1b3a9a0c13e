package dev.corrosion.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A slash stands for a line end. */
class LineEndsTests {

    private final Path source;

    LineEndsTests(@TempDir Path directory) {
        source = directory.resolve("a.peb");
    }

    private String render(String template) throws IOException {
        return new TemplateRenderer(Files.writeString(source, template), Path.of("a.cfg"), query -> List.of()).render();
    }

    private void assertRenders(String template, String expected) throws IOException {
        for (String end : List.of("\n", "\r\n")) {
            assertThat(render(template.replace("/", end))).isEqualTo(expected.replace("/", "\n"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            {% for i in [1,2] %}/s {{ i }}/{% endfor %}/end/ => s 1/s 2/end/
            {% for i in [1,2] %}{{ i }}/{% endfor %} => 1/2/
            {% for i in [1,2] %}/s{% if i == 1 %} ssl{% endif %}/{% endfor %}/ => s ssl/s/
            all={% for i in [1,2] %}{{ i }},{% endfor %}/next => all=1,2,/next
            a{# it's a comment #}/b => a/b
            a {{ 1 }}//b {{ 2 }}/ => a 1//b 2/
            a {{ '}}/' | raw }}/b => a }}//b
            {% set x = {'a': {'b': '%}'}} %}/{{ x.a.b | raw }}/b => %}/b
            {% macro m() %}/a {{ 1 }}/b {{ 2 }}/{% endmacro %}/{{ m() }}/c => a 1/b 2/c
            {% macro m() %}/{% for i in [1,2] %}/{{ i }}/{% endfor %}/{% endmacro %}/{{ m() }}c => 1/2/c
            a {% verbatim %}{{ x }}{% endverbatim %}/b => a {{ x }}/b
            """)
    void keepsEndsOfLinesWithContent(String template, String expected) throws IOException {
        assertRenders(template, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            {# a/b #}/{% for i in [1,2] %}/s {{ i }};/{% else %}/none/{% endfor %}/ => s 1;/s 2;/
            {% for i in [1,2] %}/s {{ i }}//{% endfor %}/ => s 1/s 2/
            all="{% for i in [1,2] %}/{{ i }}{% if not loop.last %},{% endif %}/{% endfor %}/" => all="1,2"
            {% macro m(x) %}/{% if x %}/{{ 1 }}/{% else %}/{{ 2 }}/{% endif %}/{% endmacro %}/{{ m(true) }}:{{ m(false) }}; => 1:2;
            a {{ 1 -}}/  b {{ 2 }}/{{- 3 }} => a 1b 23
            {% if true -%}/  a{% endif %} => a
            {% verbatim %}/{{ x }}/{% if %}/{% endverbatim %}/b => {{ x }}/{% if %}/b
            {{ 'password' }}/ => password
            """)
    void joinsWhatIsMeantToBeJoined(String template, String expected) throws IOException {
        assertRenders(template, expected);
    }

    @Test
    void keepsLineNumbers() {
        assertThatThrownBy(() -> render("{# a #}\n{% if true %}\n{{ 1 }}\n{% endif %}\n{{ missing }}\n"))
                .hasMessageContaining("line 5");
        assertThatThrownBy(() -> render("a\n{{ 'open\n")).hasMessageContaining("line 2");
    }
}
