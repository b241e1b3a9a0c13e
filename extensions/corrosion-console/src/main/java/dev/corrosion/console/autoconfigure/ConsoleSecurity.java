package dev.corrosion.console.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.console.ConsoleOptions;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.TokenFile;
import dev.corrosion.spring.internal.WebSecurity;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/** Decides who may open the console. If the settings admit nobody, it makes a token, and logs where that is. */
final class ConsoleSecurity implements ApplicationListener<ApplicationStartedEvent> {

    private static final Logger log = LoggerFactory.getLogger(ConsoleSecurity.class);

    /** Web server that serves the console. */
    enum Server {
        MVC(
                "org.springframework.security.web.SecurityFilterChain",
                "${server.servlet.context-path:}${spring.mvc.servlet.path:}"),
        WEB_FLUX("org.springframework.security.web.server.WebFilterChainProxy", "${spring.webflux.base-path:}"),
        HTTP_API("", "");

        private final String filterChain;
        private final String prefix;

        Server(String filterChain, String prefix) {
            this.filterChain = filterChain;
            this.prefix = prefix;
        }
    }

    private final Server server;
    private final ApplicationContext context;
    private final CorrosionHttpProperties http;
    private final boolean secured;
    private final @Nullable String authority;
    private final @Nullable TokenFile file;
    private final ConsoleOptions options;

    ConsoleSecurity(
            Server server,
            Corrosion node,
            CorrosionConsoleProperties properties,
            CorrosionHttpProperties http,
            ApplicationContext context) {
        this.server = server;
        this.context = context;
        this.http = http;
        String path = properties.normalizedPath();
        List<AccessToken> configured = http.accessTokens();
        secured = server != Server.HTTP_API && WebSecurity.hasSecurity(context, server.filterChain);
        authority = server == Server.HTTP_API ? null : http.authority(secured);
        file = configured.isEmpty() && authority == null ? TokenFile.lasting(node, "console") : null;
        List<AccessToken> tokens = file == null
                ? configured
                : List.of(new AccessToken("console", file.secret(), properties.scopes(), Set.of()));
        options = new ConsoleOptions(path, tokens, properties.scopes(), configured.isEmpty());
    }

    ConsoleOptions options() {
        return options;
    }

    /** Returns whether Spring Security filters the requests. */
    boolean isSecured() {
        return secured;
    }

    /** Returns the authority of the users who need no token; null if there are none. */
    @Nullable String authority() {
        return authority;
    }

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (file != null && event.getApplicationContext().equals(context)) {
            log.info("To use the console, open {} and enter the token that is in {}", address(), file.path());
        }
    }

    private String address() {
        if (server == Server.HTTP_API) {
            HttpServerLifecycle own =
                    context.getBeanProvider(HttpServerLifecycle.class).getIfAvailable();
            return url(http.ssl().bundle() != null, http.host(), own == null ? "" : own.port(), "");
        }
        Environment environment = context.getEnvironment();
        boolean tls = Stream.of("bundle", "key-store", "certificate")
                        .anyMatch(name -> environment.containsProperty("server.ssl." + name))
                && environment.getProperty("server.ssl.enabled", Boolean.class, true);
        return url(
                tls,
                environment.getProperty("server.address", "localhost"),
                environment.resolvePlaceholders("${local.server.port:${server.port:8080}}"),
                environment.resolvePlaceholders(server.prefix));
    }

    private String url(boolean tls, String host, Object port, String prefix) {
        return (tls ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host) + ":" + port
                + ("/" + prefix + options.path()).replaceAll("/+", "/");
    }
}
