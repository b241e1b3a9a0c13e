package dev.corrosion.discovery.catalog;

import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Values of the column {@code instance_id}. The key of a row is the ID of its instance, or that ID with a random suffix if
 * another process or an earlier agent may still write or delete the row with the plain ID.
 */
public final class InstanceKey {

    private static final int DIGITS = 12;
    private static final Pattern SUFFIX = Pattern.compile("~[0-9a-f]{" + DIGITS + "}$");

    private InstanceKey() {}

    /** Returns a key for an instance that no row has had before. */
    public static String unique(String instanceId) {
        String random = UUID.randomUUID().toString();
        return instanceId + "~" + random.substring(random.length() - DIGITS);
    }

    /** Returns the ID with which the instance of a row was registered. */
    public static String instanceId(String key) {
        return SUFFIX.matcher(key).replaceFirst("");
    }
}
