package dev.corrosion.discovery.consul.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterTests {

    private static final Map<String, Object> ENTRY = Map.of(
            "Node", Map.of("Node", "host-1", "Meta", Map.of("rack", "r7")),
            "Service",
                    Map.of(
                            "Service",
                            "web",
                            "Tags",
                            List.of("blue", "v1.2"),
                            "Port",
                            8080L,
                            "EnableTagOverride",
                            false,
                            "Meta",
                            Map.of("version", "1.10", "a.b", "x", "empty", "")),
            "Checks", List.of());

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "Service.Service == web | true",
                "Service.Service == \"web\" | true",
                "Service.Service != `web` | false",
                "Service.Port == 8080 | true",
                "Service.Port != 8080 | false",
                "Service.EnableTagOverride == false | true",
                "\"blue\" in Service.Tags | true",
                "blue not in Service.Tags | false",
                "Service.Tags contains v1.2 | true",
                "Service.Tags not contains \"green\" | true",
                "Service.Service contains we | true",
                "Service.Meta.version == 1.10 | true",
                "Service.Meta.version == 1.1 | false",
                "Service.Meta[\"a.b\"] == x | true",
                "Service.Meta contains version | true",
                "version in Service.Meta | true",
                "Service.Meta.missing == x | false",
                "Service.Meta.missing != x | true",
                "Service.Meta.missing is empty | true",
                "Service.Meta.missing is not empty | false",
                "Service.Meta.missing matches \".*\" | false",
                "x not in Service.Meta.missing | true",
                "Service.Meta.empty is empty | true",
                "Service.Meta is not empty | true",
                "Checks is empty | true",
                "Node.Node matches \"^host-[0-9]$\" | true",
                "Node.Node matches `^h\\w+-\\d$` | true",
                "Node.Node matches \"\\\\d\" | true",
                "Node.Node not matches \"^web\" | true",
                "Node.Meta.rack == r7 and Service.Port == 1 | false",
                "Node.Meta.rack == r7 or Service.Port == 1 | true",
                "Service.Port == 1 and Service.Port == 1 or Node.Meta.rack == r7 | true",
                "Service.Port == 1 and (Service.Port == 1 or Node.Meta.rack == r7) | false",
                "not Service.Port == 1 and not not Node.Meta.rack == r7 | true",
                "not (Service.Port == 8080 or Node.Meta.rack == x) | false",
                "  (  (Service.Port==8080)  )  | true"
            })
    void evaluatesConsulExpressions(String expression, boolean expected) {
        assertThat(FilterParser.parse(expression).requireFor(ENTRY).test(ENTRY)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "Service.Port | at character 13: expected ==, !=, in, contains",
                "Service.Port = 1 | at character 14: expected a name",
                "Service.Port == | expected a value, found end of expression",
                "Service.Port == 1 Service.Port == 2 | expected 'and' or 'or', found Service.Port",
                "(Service.Port == 1 | expected ')', found end of expression",
                "Service.Port == 1) | expected 'and' or 'or', found )",
                "Service.Meta[a] == 1 | expected a quoted string",
                "Service.Service == \"web | unterminated string",
                "Service.Service == \"\\d\" | write backslashes twice",
                "Service.Service matches \"(\" | invalid regular expression",
                "Service.Service matches \"(?=a)\" | invalid regular expression",
                "\"a\" == \"b\" | expected a field such as Service.Tags",
                "Service.Port == many | it must be a whole number",
                "Service.Port is empty | which is not a string",
                "Service.Tags == a | which is a list",
                "Service.Nope == a | Unknown field Service.Nope in the filter; known fields are",
                "Service.Port == 8080 or Nope == a | Unknown field Nope",
                "Service.Service.x == a | its parent is not an object",
                "any Service.Tags as t { t == a } | any and all are not supported",
                "all Service.Meta as k, v { v == a } | any and all are not supported"
            })
    void rejectsInvalidExpressionsWithPosition(String expression, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FilterParser.parse(expression).requireFor(ENTRY))
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"((a{100}){100}){100}", "(a?b?c?d?e?f?g?h?){900}"})
    void limitsSizeOfRegularExpressions(String pattern) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FilterParser.parse("Node.Node matches `" + pattern + "`"));
    }

    /** These patterns take exponential time with {@link java.util.regex.Pattern}. */
    @Test
    void matchesRegularExpressionsInLinearTime() {
        String text = "a".repeat(5000) + "!";
        for (String pattern : List.of("(a+)+$", "(a|a)*$", "(.*a){20}$", "(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)$x")) {
            assertThat(FilterParser.parse("Name matches `^" + pattern + "`").test(Map.of("Name", text)))
                    .isFalse();
        }
    }

    @Test
    void limitsLengthDepthAndComparisons() {
        String one = "Service.Port == 1";
        String deep = "(".repeat(FilterParser.MAX_DEPTH - 1) + one + ")".repeat(FilterParser.MAX_DEPTH - 1);
        assertThatNoException().isThrownBy(() -> FilterParser.parse(deep));
        assertRejected("(" + deep + ")", "nested levels");
        assertRejected("not ".repeat(FilterParser.MAX_DEPTH) + one, "nested levels");
        String wide = String.join(" or ", Collections.nCopies(FilterParser.MAX_COMPARISONS, one));
        assertThatNoException().isThrownBy(() -> FilterParser.parse(wide));
        assertRejected(wide + " or " + one, "more than 256 comparisons");
        assertRejected(" ".repeat(FilterParser.MAX_LENGTH) + one, "the maximum is 8192 characters");
    }

    private static void assertRejected(String expression, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FilterParser.parse(expression))
                .withMessageContaining(message);
    }
}
