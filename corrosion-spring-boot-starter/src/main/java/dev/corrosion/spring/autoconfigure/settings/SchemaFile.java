package dev.corrosion.spring.autoconfigure.settings;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.io.support.ResourcePatternResolver;

/**
 * Schema file with its location.
 *
 * @param position position in class path order
 * @param entry directory or jar of the class path; empty if the file is not on the class path
 * @param path path relative to the entry
 */
record SchemaFile(Resource resource, int position, String entry, String path) {

    /** Innermost jar, for jars nested in jars. */
    private static final Pattern JAR = Pattern.compile(".*?([^/!]+\\.jar)/?!/[^!]*");

    /** Output directories of tests in Maven, Gradle, IntelliJ IDEA and Eclipse. */
    private static final Pattern TESTS = Pattern.compile(
            ".*/(target/test-classes|build/(resources|classes/\\w+)/(?!main/)\\w+|out/test/[^/]+|bin/test)/");

    /** Output directories of the application and of modules built with it. */
    private static final Pattern MAIN =
            Pattern.compile(".*/(target/classes|build/(resources|classes/\\w+)/main|out/production/[^/]+|bin/main)/");

    static SchemaFile of(Resource resource, int position, String location) {
        String url = url(resource);
        if (!isOnClassPath(location)) {
            return new SchemaFile(resource, position, "", url);
        }
        String folder = location.substring(location.indexOf(':') + 1).replaceFirst("[^/]*[*?].*", "");
        int path = folder.isEmpty() ? url.lastIndexOf('/') + 1 : Math.max(0, url.lastIndexOf(folder));
        return new SchemaFile(resource, position, url.substring(0, path), url.substring(path));
    }

    private static boolean isOnClassPath(String location) {
        return location.startsWith(ResourceLoader.CLASSPATH_URL_PREFIX)
                || location.startsWith(ResourcePatternResolver.CLASSPATH_ALL_URL_PREFIX);
    }

    private static String url(Resource resource) {
        try {
            return URLDecoder.decode(resource.getURL().toString().replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return resource.getDescription();
        }
    }

    String name() {
        String name = resource.getFilename();
        return name == null ? resource.getDescription() : name;
    }

    /** Returns the jar or directory that contains the file. */
    String place() {
        Matcher jar = JAR.matcher(entry + path);
        return jar.matches() ? jar.group(1) : entry + path;
    }

    /**
     * Returns whether declarations of this file replace those of another one with the same name. As with other class
     * path resources, test files replace those of the application, and files in a directory earlier on the class path
     * replace later ones. An application and its libraries do not replace each other's files.
     */
    boolean hides(SchemaFile other) {
        if (position >= other.position || !isInDirectory() || other.entry.isEmpty() || entry.equals(other.entry)) {
            return false;
        }
        return TESTS.matcher(entry).matches()
                || (!MAIN.matcher(entry).matches() && other.isInDirectory() && path.equals(other.path));
    }

    private boolean isInDirectory() {
        return entry.startsWith("file:");
    }
}
