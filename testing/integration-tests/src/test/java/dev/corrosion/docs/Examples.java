package dev.corrosion.docs;

import dev.corrosion.build.Project;
import dev.corrosion.cli.CorrosionCommand;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.schema.ProvidedViews;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.xml.sax.InputSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the blocks of a page that are not Java, each with the parser that a reader's copy would meet. */
final class Examples {

    private static final Pattern MODULE = Pattern.compile("(?:<artifactId>|dev\\.corrosion:)(corrosion-[a-z-]+)");

    /** A semicolon that ends a statement, and not one inside a trigger. */
    private static final Pattern END_OF_STATEMENT = Pattern.compile(";(?!\\s*END\\b)");

    private static final Pattern TABLE_OF_READER = Pattern.compile("no such table: (?!corrosion_)");
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\s*(?:bin/)?corrosion (?!agent)(.*)");
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"'])+");

    /** Names of the properties of all libraries, each with whether it has names below it. */
    private static final Map<ConfigurationPropertyName, Boolean> PROPERTIES = readProperties();

    private Examples() {}

    /** Returns the errors, each with page and line. */
    static List<String> errors(MarkdownPage page) {
        List<String> errors = new ArrayList<>();
        for (MarkdownPage.CodeBlock block : page.blocks()) {
            try {
                check(block.language(), block.text().stripIndent());
            } catch (Exception e) {
                errors.add(page + ":" + block.line() + ": " + e.getMessage());
            }
        }
        return errors;
    }

    private static void check(String language, String text) throws Exception {
        switch (language) {
            case "yaml" -> properties(new YamlPropertySourceLoader(), text);
            case "properties" -> properties(new PropertiesPropertySourceLoader(), text);
            case "xml" ->
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(new InputSource(new StringReader(text)));
            case "json" ->
                JsonMapper.shared().readerFor(Object.class).readValues(text).readAll();
            case "sql" -> sql(text);
            case "sh" -> COMMAND.matcher(text).results().forEach(command -> command(command.group(1)));
            case "java",
                    "pgsql" -> {} // JavaBlocks compiles these, and ManualTests of corrosion-postgres prepares those
            case "",
                    "text",
                    "diff",
                    "gradle",
                    "ini",
                    "js",
                    "kotlin",
                    "mermaid",
                    "nginx",
                    "promql" -> {} // no parser here
            default -> throw new IllegalArgumentException("there is no check for " + language);
        }
        String bom = Files.readString(Project.ROOT.resolve("libraries/corrosion-bom/pom.xml"));
        for (MatchResult module : MODULE.matcher(text).results().toList()) {
            if (!bom.contains(">" + module.group(1) + "<")) {
                throw new IllegalArgumentException("the BOM lacks " + module.group(1));
            }
        }
    }

    /** Checks the names of Corrosion, Spring and its actuator. Others belong to the reader, or to libraries that are not here. */
    private static void properties(PropertySourceLoader loader, String text) throws IOException {
        for (PropertySource<?> source :
                loader.load("example", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))) {
            for (String key : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                if (key.matches(
                                "(?!spring.(session|cloud.(consul|gateway.server.webmvc)))(corrosion|spring|management|server)\\..*")
                        && !isKnown(ConfigurationPropertyName.adapt(key, '.'))) {
                    throw new IllegalArgumentException("there is no property " + key);
                }
            }
        }
    }

    private static boolean isKnown(ConfigurationPropertyName name) {
        return PROPERTIES.containsKey(name)
                || PROPERTIES.entrySet().stream()
                        .anyMatch(known -> known.getValue() && known.getKey().isAncestorOf(name));
    }

    private static Map<ConfigurationPropertyName, Boolean> readProperties() {
        Map<ConfigurationPropertyName, Boolean> names = new HashMap<>();
        try {
            for (URL url :
                    Collections.list(Examples.class.getClassLoader().getResources(ConfigurationProperty.METADATA))) {
                try (InputStream in = url.openStream()) {
                    for (JsonNode property : JsonMapper.shared().readTree(in).path("properties")) {
                        names.put(
                                ConfigurationPropertyName.adapt(
                                        property.path("name").asString(), '.'),
                                property.path("type").asString("").startsWith("java.util."));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return names;
    }

    /** Compiles each statement against the tables of the catalogue and of listeners, and those of its own block. */
    private static void sql(String text) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                Statement statement = connection.createStatement()) {
            statement.executeUpdate(
                    "CREATE TABLE " + ProvidedViews.MEMBERS + " (" + ProvidedViews.MEMBER_COLUMNS + ")");
            statement.executeUpdate(CatalogTables.SCHEMA.sql() + DeliveryTables.SCHEMA);
            for (String sql :
                    END_OF_STATEMENT.splitAsStream(text.replaceAll("--.*", "")).toList()) {
                try {
                    if (sql.strip().startsWith("CREATE")) {
                        statement.executeUpdate(sql);
                    } else if (!sql.isBlank()) {
                        connection.prepareStatement(sql).close();
                    }
                } catch (SQLException e) {
                    if (!TABLE_OF_READER.matcher(String.valueOf(e.getMessage())).find()) {
                        throw e;
                    }
                }
            }
        }
    }

    /** Parses the arguments of the command line, without running it. */
    private static void command(String arguments) {
        Stream<String> words = WORD.matcher(arguments).results().map(MatchResult::group);
        new CommandLine(new CorrosionCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(words.takeWhile(word -> !word.matches("[#>|&].*"))
                        .map(word -> word.replaceAll("[\"']", ""))
                        .toArray(String[]::new));
    }
}
