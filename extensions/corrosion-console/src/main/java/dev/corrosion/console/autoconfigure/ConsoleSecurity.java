package dev.corrosion.console.autoconfigure;

import dev.corrosion.console.ConsoleOptions;
import dev.corrosion.http.AccessToken;
import dev.corrosion.http.autoconfigure.CorrosionHttpProperties;
import dev.corrosion.spring.internal.WebSecurity;
import java.util.List;
import org.springframework.core.env.Environment;

/** Decides who can reach the console, and refuses a console that nobody protects. */
final class ConsoleSecurity {

    private ConsoleSecurity() {}

    static ConsoleOptions onPortOfApi(CorrosionConsoleProperties properties, CorrosionHttpProperties http) {
        return new ConsoleOptions(properties.normalizedPath(), http.accessTokens(), true, properties.allowWrites());
    }

    /**
     * Returns the options for the web server of the application.
     *
     * @param secured whether the application has Spring Security
     * @throws ConsoleUnavailableException if other machines could open the console, and nobody could log in
     */
    static ConsoleOptions inApplication(
            CorrosionConsoleProperties properties,
            CorrosionHttpProperties http,
            Environment environment,
            boolean secured) {
        List<AccessToken> tokens = http.accessTokens();
        boolean local = WebSecurity.isLoopback(environment);
        if (!secured && tokens.isEmpty() && !local) {
            throw new ConsoleUnavailableException(
                    "corrosion.console.enabled would show the database to every client of the"
                            + " application: set corrosion.http.tokens[0].name and corrosion.http.tokens[0].token, which the console"
                            + " asks for, or add Spring Security and protect " + properties.normalizedPath()
                            + "/**, or set server.address=127.0.0.1 to accept local clients only");
        }
        return new ConsoleOptions(properties.normalizedPath(), tokens, local && !secured, properties.allowWrites());
    }
}
