package dev.corrosion.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** Keeps the web stacks and the two gateways, which exclude each other, out of the test applications that do not ask for one. */
public final class WebOnRequest implements AutoConfigurationImportFilter, EnvironmentAware {

    /** Has a pattern for the wanted auto-configurations. */
    static final String PROPERTY = "test.web";

    private static final Pattern WEB = Pattern.compile(
            "org\\.springframework\\.(cloud\\.(gateway|client|commons|configuration)"
                    + "|boot\\.(tomcat|servlet|webmvc|webflux|reactor|netty|web|http|restclient|jackson|validation))\\..*");

    private Pattern wanted = Pattern.compile("none");

    @Override
    public void setEnvironment(Environment environment) {
        wanted = Pattern.compile(environment.getProperty(PROPERTY, "none"));
    }

    @Override
    public boolean[] match(@Nullable String[] names, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[names.length];
        for (int i = 0; i < names.length; i++) {
            String name = names[i];
            matches[i] = name == null
                    || !WEB.matcher(name).matches()
                    || wanted.matcher(name).find();
        }
        return matches;
    }
}
