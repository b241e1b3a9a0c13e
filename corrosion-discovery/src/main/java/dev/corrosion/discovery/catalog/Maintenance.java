package dev.corrosion.discovery.catalog;

import org.jspecify.annotations.Nullable;

/**
 * Why an instance is out of service, as in the column {@code status_detail}. Reasons have one line and may be empty.
 *
 * @param service reason of the maintenance of the instance, or null if there is none
 * @param node reason of the maintenance of its node, or null if there is none
 */
public record Maintenance(
        @Nullable String service, @Nullable String node) {

    private static final String SERVICE = "maintenance";
    private static final String NODE = "node maintenance";

    /** Reads the detail of an instance that is out of service. A text of another form is the reason of the instance. */
    public static Maintenance parse(String detail) {
        Maintenance found = new Maintenance(reason(detail, SERVICE), reason(detail, NODE));
        return found.isOn() ? found : new Maintenance(detail, null);
    }

    private static @Nullable String reason(String detail, String label) {
        return detail.lines()
                .filter(line -> line.equals(label) || line.startsWith(label + ": "))
                .map(line -> line.substring(Math.min(line.length(), label.length() + 2)))
                .findFirst()
                .orElse(null);
    }

    public boolean isOn() {
        return service != null || node != null;
    }

    public String detail() {
        return (line(SERVICE, service) + "\n" + line(NODE, node)).strip();
    }

    private static String line(String label, @Nullable String reason) {
        return reason == null ? "" : label + (reason.isEmpty() ? "" : ": " + reason);
    }
}
