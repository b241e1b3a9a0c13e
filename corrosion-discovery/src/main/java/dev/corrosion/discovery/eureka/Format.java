package dev.corrosion.discovery.eureka;

import dev.corrosion.spring.StandardJsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonWriter;

/**
 * The two formats of Eureka's documents. Both have the same fields: in XML, those that begin with {@code @} are attributes, and
 * {@value #TEXT} is the text of an element.
 */
enum Format {
    JSON("application/json", ",", "]}", "]}}") {
        @Override
        Map<?, ?> read(byte[] body) {
            try {
                return StandardJsonParser.INSTANCE.parseMap(decode(body));
            } catch (JsonParseException e) {
                throw new IllegalArgumentException("The body is not a JSON object: " + e.getMessage(), e);
            }
        }

        @Override
        String instance(Map<String, Object> fields) {
            return WRITER.writeToString(fields);
        }

        @Override
        String applicationStart(String name) {
            return "{\"name\":" + WRITER.writeToString(name) + ",\"instance\":[";
        }

        @Override
        String listStart(long version, String hash) {
            return "{\"applications\":{\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\"" + hash
                    + "\",\"application\":[";
        }
    },

    XML("application/xml", "", "</application>", "</applications>") {
        @Override
        Map<?, ?> read(byte[] body) {
            return Xml.read(body);
        }

        @Override
        String instance(Map<String, Object> fields) {
            return Xml.element("instance", fields);
        }

        @Override
        String applicationStart(String name) {
            return "<application>" + Xml.element("name", name);
        }

        @Override
        String listStart(long version, String hash) {
            return "<applications>" + Xml.element("versions__delta", version) + Xml.element("apps__hashcode", hash);
        }
    };

    static final String TEXT = "$";

    private static final JsonWriter<Object> WRITER = JsonWriter.standard();

    final String mediaType;
    final String separator;
    final String applicationEnd;
    final String listEnd;

    Format(String mediaType, String separator, String applicationEnd, String listEnd) {
        this.mediaType = mediaType;
        this.separator = separator;
        this.applicationEnd = applicationEnd;
        this.listEnd = listEnd;
    }

    /** Returns the format that a header asks for. Clients that send none read XML only. */
    static Format accepted(@Nullable String header) {
        return header != null && header.toLowerCase(Locale.ROOT).contains("json") ? JSON : XML;
    }

    /**
     * Returns the format of a body. Web pages of other sites cannot make a browser send either type.
     *
     * @throws IllegalArgumentException if it has another one
     */
    static Format ofContent(@Nullable String header) {
        String type = header == null ? "" : header.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return switch (type) {
            case "application/json" -> JSON;
            case "application/xml", "text/xml" -> XML;
            default ->
                throw new IllegalArgumentException(
                        "Send the body with Content-Type: application/json or application/xml");
        };
    }

    /** Decodes a body that may have been saved with a byte order mark. */
    private static String decode(byte[] body) {
        boolean wide = body.length > 1 && (body[0] & 0xfe) == 0xfe;
        String text = new String(body, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** @throws IllegalArgumentException if the body is malformed */
    abstract Map<?, ?> read(byte[] body);

    abstract String instance(Map<String, Object> fields);

    abstract String applicationStart(String name);

    abstract String listStart(long version, String hash);

    /** Returns what precedes an instance or an application that is a whole document. In XML, the element has its name. */
    String rootStart(String name) {
        return this == JSON ? "{\"" + name + "\":" : "";
    }

    String rootEnd() {
        return this == JSON ? "}" : "";
    }
}
