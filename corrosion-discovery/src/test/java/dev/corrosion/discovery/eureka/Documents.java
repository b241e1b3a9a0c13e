package dev.corrosion.discovery.eureka;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import tools.jackson.databind.JsonNode;

/** Flattens answers with parsers other than those under test, so that they can be compared regardless of order. */
final class Documents {

    private Documents() {}

    /** Returns the values by their paths, in which applications and instances have their names and IDs. */
    static Map<String, String> flatten(String document) throws Exception {
        Map<String, String> values = new TreeMap<>();
        if (document.startsWith("<")) {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            ByteArrayInputStream in = new ByteArrayInputStream(document.getBytes(StandardCharsets.UTF_8));
            flatten("", factory.newDocumentBuilder().parse(in).getDocumentElement(), values);
        } else {
            flatten("", TestEurekaNode.JSON.readTree(document), values);
        }
        return values;
    }

    /** Keeps the quotes of texts, since clients also depend on the types. */
    private static void flatten(String path, JsonNode json, Map<String, String> values) {
        if (json.isArray()) {
            values.put(path, "array of " + json.size());
            json.forEach(element -> flatten(path + identity(element), element, values));
        } else if (json.isObject()) {
            json.forEachEntry((name, value) -> flatten(path + "/" + name, value, values));
        } else {
            values.put(path, json.toString());
        }
    }

    private static String identity(JsonNode json) {
        return "["
                + json.path("name")
                        .asString(json.path("instanceId")
                                .asString(json.path("hostName").asString(""))) + "]";
    }

    private static void flatten(String parent, Element element, Map<String, String> values) {
        List<Element> children = new ArrayList<>();
        Map<String, String> texts = new TreeMap<>();
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element nested) {
                children.add(nested);
                texts.put(nested.getTagName(), nested.getTextContent());
            }
        }
        String path = parent + "/" + element.getTagName()
                + switch (element.getTagName()) {
                    case "application" -> "[" + texts.get("name") + "]";
                    case "instance" -> "[" + texts.getOrDefault("instanceId", texts.get("hostName")) + "]";
                    default -> "";
                };
        for (int i = 0; i < element.getAttributes().getLength(); i++) {
            Node attribute = element.getAttributes().item(i);
            values.put(path + "/@" + attribute.getNodeName(), attribute.getNodeValue());
        }
        children.forEach(child -> flatten(path, child, values));
        if (children.isEmpty()) {
            values.merge(path, element.getTextContent(), (one, two) -> "twice");
        }
    }
}
