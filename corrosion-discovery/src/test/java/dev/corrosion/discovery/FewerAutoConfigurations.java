package dev.corrosion.discovery;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Keeps those auto-configurations of Spring out of test applications that have nothing to do with discovery, since they take
 * much of each start. An application with the property {@link #ALL} gets them all.
 */
public final class FewerAutoConfigurations implements AutoConfigurationImportFilter, EnvironmentAware {

    private static final String PROPERTY = "test.all-auto-configurations";

    public static final String ALL = PROPERTY + "=true";

    private static final Pattern UNRELATED = Pattern.compile("org\\.springframework\\..*("
            + "\\.(micrometer|metrics|cache|restclient|http\\.client|admin|aop|jmx|info|task|audit|beans|condition|env|logging"
            + "|management|sbom|scheduling|startup|exchanges|mappings|error|hypermedia|security|validation)\\."
            + "|actuate\\.autoconfigure\\.context\\.|cloud\\.(autoconfigure|config|configuration)\\."
            + "|Observation|Multipart|DiskSpace|SslHealth|WebSession).*");

    /** The two gateways exclude each other, so a test names the packages of these that it wants. */
    private static final Pattern CLIENTS = Pattern.compile(
            "org\\.springframework\\.cloud\\.(gateway|openfeign|circuitbreaker)\\..*|.*\\.resilience4j\\..*|de\\.codecentric\\..*");

    public static final String CLIENT_PACKAGES = "test.client-packages";

    private boolean all;
    private Pattern clients = Pattern.compile("none");

    @Override
    public void setEnvironment(Environment environment) {
        all = environment.getProperty(PROPERTY, Boolean.class, false);
        clients = Pattern.compile(environment.getProperty(CLIENT_PACKAGES, "none"));
    }

    @Override
    public boolean[] match(@Nullable String[] names, AutoConfigurationMetadata metadata) {
        boolean[] wanted = new boolean[names.length];
        for (int i = 0; i < names.length; i++) {
            String name = names[i];
            wanted[i] = name == null
                    || (CLIENTS.matcher(name).matches()
                            ? clients.matcher(name).find()
                            : all || !UNRELATED.matcher(name).matches());
        }
        return wanted;
    }
}
