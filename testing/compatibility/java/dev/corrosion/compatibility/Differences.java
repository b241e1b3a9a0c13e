package dev.corrosion.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.engine.UniqueId;

/** The file {@code differences.txt}, which describes its own format. */
final class Differences {

    static final String PACKAGE = "dev.corrosion.";

    private static final Pattern ENTRY = Pattern.compile("\\s+([\\w.$]+#\\w+)(?:\\[([\\d,]+)])? +\\| (\\S.*)");

    private Differences() {}

    /** Returns a part of the expected failure by the name of each test. */
    static Map<String, String> read() throws IOException {
        Path file = Path.of(System.getProperty("compatibility.differences"));
        Map<String, String> failures = new TreeMap<>();
        boolean hasReason = false;
        for (String line : Files.readAllLines(file)) {
            Matcher entry = ENTRY.matcher(line);
            if (line.isBlank() || !Character.isWhitespace(line.charAt(0))) {
                hasReason = !line.isBlank() && !line.startsWith("#");
            } else if (!hasReason || !entry.matches()) {
                throw new IllegalArgumentException(file + " needs a reason, and then CLASS#METHOD | FAILURE:" + line);
            } else if (entry.group(2) == null) {
                failures.put(entry.group(1), entry.group(3));
            } else {
                for (String index : entry.group(2).split(",", -1)) {
                    failures.put(entry.group(1) + "[" + index + "]", entry.group(3));
                }
            }
        }
        return failures;
    }

    /** Returns the name that the file has for JUnit's ID of a test. */
    static String nameOf(String id) {
        StringBuilder name = new StringBuilder();
        for (UniqueId.Segment segment : UniqueId.parse(id).getSegments()) {
            String value = segment.getValue();
            name.append(
                    switch (segment.getType()) {
                        case "engine" -> "";
                        case "class", "class-template" -> value.substring(PACKAGE.length());
                        case "nested-class" -> "$" + value;
                        case "method", "test-template", "test-factory" -> "#" + value.replaceAll("\\(.*", "");
                        default -> "[" + value.replace("#", "") + "]";
                    });
        }
        return name.toString();
    }
}
