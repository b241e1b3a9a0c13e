package dev.corrosion.config;

import dev.corrosion.config.ConfigTable.Entry;
import java.util.List;

/**
 * Rows that an application imports.
 *
 * @param applications application names; each overrides those before it, and the first applies to all applications
 * @param profiles active profiles; each overrides those before it
 */
record ConfigSelection(String namespace, List<String> applications, List<String> profiles) {

    /** Returns whether a row applies to this application and its active profiles. */
    boolean concerns(Entry entry) {
        return applications.contains(entry.application())
                && (entry.profile().isEmpty() || profiles.contains(entry.profile()));
    }

    @Override
    public String toString() {
        return "corrosion:" + namespace + " for " + applications + " in profiles " + profiles;
    }
}
