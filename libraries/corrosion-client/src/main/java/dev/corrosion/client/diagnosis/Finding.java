package dev.corrosion.client.diagnosis;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Something that is wrong.
 *
 * @param problem whether the subject does not work; otherwise this is a warning
 * @param text cause and, where there is one, remedy
 * @param service name of the service, if it is about one
 */
public record Finding(
        Subject subject,
        boolean problem,
        String text,
        @Nullable String service) {

    /** What a finding is about. */
    public enum Subject {
        NODE,
        MEMBERS,
        SERVICES
    }

    static Finding warning(Subject subject, String text) {
        return new Finding(subject, false, text, null);
    }

    /** Says that something could not be examined, so that the lack of findings is not taken for good news. */
    public static Finding incomplete(String reason) {
        return warning(Subject.NODE, "The diagnosis is incomplete: " + reason);
    }

    public String level() {
        return problem ? "problem" : "warning";
    }

    /** Returns the fields that health details have. */
    public Map<String, String> details() {
        return new TreeMap<>(Map.of("level", level(), "text", text));
    }
}
