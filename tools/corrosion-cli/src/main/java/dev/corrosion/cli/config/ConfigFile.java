package dev.corrosion.cli.config;

import dev.corrosion.CorrosionException;
import dev.corrosion.TextFile;
import dev.corrosion.internal.PropertiesText;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.json.JsonWriteFeature;

/** Reads configuration files with the loaders of Spring Boot, and writes properties for them. */
final class ConfigFile {

    private static final int MAX_MEGABYTES = 16;

    private ConfigFile() {}

    /** @throws CorrosionException if the file cannot be parsed, or has a document that the table cannot express */
    static List<ConfigDocument> read(Path file, Consumer<String> notes) throws IOException {
        String name = file.toString();
        String lower = name.toLowerCase(Locale.ROOT);
        if (!Files.exists(file)) {
            throw new CorrosionException(name + " does not exist");
        } else if (Stream.of(".properties", ".yaml", ".yml", ".json").noneMatch(lower::endsWith)) {
            throw new CorrosionException(name + " must end with .properties, .yaml, .yml or .json");
        } else if (Files.size(file) > MAX_MEGABYTES << 20) {
            throw new CorrosionException(name + " is larger than " + MAX_MEGABYTES + " MB; split it");
        }
        byte[] content = Files.readAllBytes(file);
        List<Map<String, String>> parsed = lower.endsWith(".properties")
                ? properties(name, decodeProperties(name, content, notes))
                : lower.endsWith(".json")
                        ? json(name, TextFile.read(content, name))
                        : yaml(name, TextFile.read(content, name));
        return IntStream.range(0, parsed.size())
                .mapToObj(i -> ConfigDocument.of(
                        parsed.size() == 1 ? name : name + " (document " + (i + 1) + ")", parsed.get(i)))
                .toList();
    }

    private static String decodeProperties(String name, byte[] content, Consumer<String> notes) {
        try {
            String text = TextFile.read(content, name);
            if (text.chars().anyMatch(character -> character > 0x7F)) {
                notes.accept(name + " is read as Unicode; Spring Boot would read it as ISO 8859-1 by default");
            }
            return text;
        } catch (CorrosionException e) {
            String text = new String(content, StandardCharsets.ISO_8859_1);
            if (text.chars()
                    .anyMatch(character -> Character.isISOControl(character) && !Character.isWhitespace(character))) {
                throw e;
            }
            notes.accept(name + " is not UTF-8 and is read as ISO 8859-1, as Spring Boot does");
            return text;
        }
    }

    private static List<Map<String, String>> properties(String name, String text) {
        return load(new PropertiesPropertySourceLoader(), "a properties file", name, PropertiesText.toAscii(text));
    }

    /** Rewrites JSON for the loader of YAML, which would take comments and missing commas for text, and round numbers. */
    private static List<Map<String, String>> json(String name, String text) {
        JsonFactory factory = JsonFactory.builder()
                .enable(
                        JsonReadFeature.ALLOW_JAVA_COMMENTS,
                        JsonReadFeature.ALLOW_YAML_COMMENTS,
                        JsonReadFeature.ALLOW_TRAILING_COMMA,
                        JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS,
                        JsonReadFeature.ALLOW_SINGLE_QUOTES,
                        JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                .build();
        StringWriter plain = new StringWriter();
        try (JsonParser in = factory.createParser(ObjectReadContext.empty(), text);
                JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), plain)) {
            while (in.nextToken() != null) {
                if (in.currentToken().isNumeric()) {
                    out.writeString(in.getString());
                } else {
                    out.copyCurrentEvent(in);
                }
            }
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr() + ",";
            throw new CorrosionException(name + line + " is not valid JSON: " + e.getOriginalMessage(), e);
        }
        return yaml(name, plain.toString());
    }

    private static List<Map<String, String>> yaml(String name, String text) {
        List<Map<String, String>> documents = load(new YamlPropertySourceLoader(), "valid YAML", name, text);
        // The loader invents this key for a document that is a text or a list.
        boolean hasKey = documents.stream()
                .flatMap(values -> values.keySet().stream())
                .anyMatch(key -> key.equals("document") || key.startsWith("document["));
        if (hasKey && !Pattern.compile("document[\"']?\\s*[:\\[]").matcher(text).find()) {
            throw new CorrosionException(name + " does not consist of keys and values");
        }
        return documents;
    }

    private static List<Map<String, String>> load(
            PropertySourceLoader loader, String format, String name, String text) {
        List<PropertySource<?>> sources;
        try {
            sources = loader.load(name, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8), name));
        } catch (IOException | RuntimeException e) {
            throw new CorrosionException(
                    name + " is not " + format + ": "
                            + String.valueOf(e.getMessage()).replaceAll("\\s+", " "),
                    e);
        } catch (StackOverflowError e) {
            throw new CorrosionException(name + " has an anchor that contains itself; remove its alias", e);
        }
        List<Map<String, String>> documents = new ArrayList<>();
        for (PropertySource<?> source : sources) {
            Map<String, String> values = new LinkedHashMap<>();
            for (String key : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                values.put(key, text(name, key, source.getProperty(key)));
            }
            documents.add(values);
        }
        return documents;
    }

    private static String text(String name, String key, @Nullable Object value) {
        if (value instanceof CharSequence || value instanceof Number || value instanceof Boolean) {
            return value.toString();
        } else if (value == null || Map.of().equals(value)) {
            return "";
        }
        throw new CorrosionException(name + ": the table holds text, but " + key + " is a "
                + value.getClass().getSimpleName() + "; remove its tag");
    }

    /** Returns a line of a properties file. */
    static String property(String key, String value) {
        if (key.isEmpty() || "#!".indexOf(key.charAt(0)) >= 0 || key.endsWith("[]") || !key.equals(key.trim())) {
            throw new CorrosionException("Spring Boot cannot read the key '" + key
                    + "' from a properties file; use 'corrosion export config'");
        }
        return escape(key, true) + "=" + escape(value, false);
    }

    private static String escape(String text, boolean isKey) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            switch (character) {
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                case '\f' -> escaped.append("\\f");
                case '\0' -> escaped.append("\\u0000");
                case '\t' -> escaped.append("\\t");
                case '\\' -> escaped.append("\\\\");
                case ' ' -> escaped.append(isKey || i == 0 ? "\\ " : " ");
                case '=', ':', '#', '!' -> escaped.append(isKey ? "\\" : "").append(character);
                default -> escaped.append(character);
            }
        }
        return escaped.toString();
    }
}
