package dev.corrosion.internal;

import dev.corrosion.NodeStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Reads the version that Maven has written into the core's jar. Loads no class of the core, which clients of an agent lack. */
public final class BuildVersion {

    private BuildVersion() {}

    /** Returns the version of the core that this class can see, or {@link NodeStatus#UNKNOWN_SOFTWARE}. */
    public static String seenBy(Class<?> caller) {
        Properties build = new Properties();
        try (InputStream file = caller.getClassLoader().getResourceAsStream("dev/corrosion/feature/build.properties")) {
            if (file != null) {
                build.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return build.getProperty("version", NodeStatus.UNKNOWN_SOFTWARE);
    }
}
