package dev.corrosion.discovery.eureka;

import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Reads and writes fields as Eureka's XML. Keys of metadata are names of elements there, so characters that a name cannot have
 * are escaped as Eureka does it: {@code /} becomes {@code _.002f}, and {@code _} becomes {@code __}.
 */
final class Xml {

    private static final int MAX_DEPTH = 8;

    /** Letters that all editions of XML allow in names: Latin, Cyrillic and Chinese ones. */
    private static final String LETTERS = "A-Za-z\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u0131\u0410-\u044f\u4e00-\u9fa5";

    private static final Pattern NOT_IN_NAME = Pattern.compile("^[^" + LETTERS + "]|[^" + LETTERS + "0-9.-]");
    private static final Pattern ESCAPE = Pattern.compile("_(?:\\.([0-9a-f]{4})|_|-)");

    private Xml() {}

    /** Returns the root element as the only field. Refuses a document type, and so all entities. */
    static Map<?, ?> read(byte[] body) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        try {
            Object document = content(factory.createXMLStreamReader(new ByteArrayInputStream(body)), "", 0);
            return document instanceof Map<?, ?> root ? root : Map.of();
        } catch (XMLStreamException e) {
            throw new IllegalArgumentException("The body is not valid XML: " + e.getMessage(), e);
        }
    }

    /** Reads up to the end of the current element. Returns its text if it has neither attributes nor children. */
    private static Object content(XMLStreamReader reader, String element, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw new XMLStreamException("elements are nested more than " + MAX_DEPTH + " deep");
        }
        Map<String, Object> fields = new HashMap<>();
        boolean isMetadata = element.equals(InstanceFields.METADATA);
        for (int i = 0; depth > 0 && !isMetadata && i < reader.getAttributeCount(); i++) {
            fields.put("@" + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        while (reader.hasNext() && reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.getEventType() == XMLStreamConstants.DTD) {
                throw new XMLStreamException("a DOCTYPE is not allowed");
            } else if (reader.isStartElement()) {
                String name = reader.getLocalName();
                fields.put(isMetadata ? unescape(name) : name, content(reader, name, depth + 1));
            } else if (reader.isCharacters()) {
                text.append(reader.getText());
            }
        }
        if (!fields.isEmpty() && !isMetadata) {
            fields.put(Format.TEXT, text.toString());
        }
        return fields.isEmpty() ? text.toString() : fields;
    }

    static String element(String name, Object value) {
        StringBuilder out = new StringBuilder();
        write(name, value, out);
        return out.toString();
    }

    private static void write(String field, Object value, StringBuilder out) {
        String name = field.equals(InstanceFields.OVERRIDE) && !(value instanceof Map) ? "overriddenstatus" : field;
        out.append('<').append(name);
        if (!(value instanceof Map<?, ?> fields)) {
            text(value, out.append('>'));
        } else if (name.equals(InstanceFields.METADATA)) {
            out.append('>');
            fields.forEach((key, text) -> {
                String element = escape(key.toString());
                text(text, out.append('<').append(element).append('>'));
                out.append("</").append(element).append('>');
            });
        } else {
            fields.forEach((key, text) -> {
                if (key.toString().startsWith("@")) {
                    text(
                            text,
                            out.append(' ').append(key.toString().substring(1)).append("=\""));
                    out.append('"');
                }
            });
            out.append('>');
            fields.forEach((key, child) -> {
                if (key.equals(Format.TEXT)) {
                    text(child, out);
                } else if (!key.toString().startsWith("@")) {
                    write(key.toString(), child, out);
                }
            });
        }
        out.append("</").append(name).append('>');
    }

    /** Replaces the characters that XML cannot express at all. */
    private static void text(Object value, StringBuilder out) {
        for (char c : value.toString().toCharArray()) {
            switch (c) {
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '&' -> out.append("&amp;");
                case '"' -> out.append("&quot;");
                case '\r' -> out.append("&#13;");
                case '\n', '\t' -> out.append(c);
                default -> out.append(c < ' ' || c > '\uFFFD' ? '\uFFFD' : c);
            }
        }
    }

    private static String escape(String key) {
        return key.isEmpty()
                ? "_"
                : NOT_IN_NAME.matcher(key).replaceAll(invalid -> switch (invalid.group()) {
                    case "_" -> "__";
                    case "$" -> "_-";
                    default ->
                        invalid.group()
                                .chars()
                                .mapToObj(c -> "_." + HexFormat.of().toHexDigits((char) c))
                                .collect(Collectors.joining());
                });
    }

    private static String unescape(String name) {
        return ESCAPE.matcher(name)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group()) {
                            case "__" -> "_";
                            case "_-" -> "$";
                            default -> String.valueOf((char) HexFormat.fromHexDigits(escape.group(1)));
                        }));
    }
}
