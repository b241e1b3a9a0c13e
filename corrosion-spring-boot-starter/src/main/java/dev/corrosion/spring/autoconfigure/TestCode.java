package dev.corrosion.spring.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;

/** Tells the classes and files of tests from those of the application, by the output folders of build tools and IDEs. */
final class TestCode {

    /** Maven; Gradle, with source sets such as integrationTest; IntelliJ IDEA and Eclipse; jars of tests. */
    private static final Pattern LOCATION = Pattern.compile(
            "/test-classes/|/(build/resources|build/classes/\\w+|out|bin)/(test|testFixtures|\\w+Test)/|-(tests|test-fixtures)\\.jar");

    private TestCode() {}

    static boolean declares(Object bean) {
        CodeSource code = bean.getClass().getProtectionDomain().getCodeSource();
        return code != null && contains(String.valueOf(code.getLocation()));
    }

    static boolean isOriginOf(ConfigurationProperty property) {
        Origin origin =
                property.getOrigin() instanceof PropertySourceOrigin source ? source.getOrigin() : property.getOrigin();
        try {
            return origin instanceof TextResourceOrigin text
                    && text.getResource() != null
                    && contains(text.getResource().getURL().toString());
        } catch (IOException withoutLocation) {
            return false;
        }
    }

    /** Folders above the working directory do not count: a project may be checked out anywhere. */
    static boolean contains(String url) {
        return LOCATION.matcher(url.replace(Path.of("").toUri().getRawPath(), "/"))
                .find();
    }
}
