package dev.corrosion.postgres.server;

import dev.corrosion.postgres.protocol.MessageWriter;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells the client those settings that drivers have to know, at first and after each change. */
final class SettingsReport {

    private final Settings settings;
    private final Map<String, String> sent = new HashMap<>();
    private Settings.@Nullable State reported;

    SettingsReport(Settings settings) {
        this.settings = settings;
    }

    /** Writes a ParameterStatus message for each changed setting. */
    void write(MessageWriter out) throws IOException {
        if (settings.state().equals(reported)) {
            return;
        }
        reported = settings.state();
        for (String name : Settings.REPORTED) {
            String value = settings.get(name);
            if (value != null && !value.equals(sent.put(name, value))) {
                MessageWriter.string(MessageWriter.string(out.begin('S'), name), value);
                out.end();
            }
        }
    }
}
