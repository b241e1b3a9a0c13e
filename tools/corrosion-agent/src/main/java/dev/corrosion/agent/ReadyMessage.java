package dev.corrosion.agent;

import dev.corrosion.Corrosion;
import dev.corrosion.SyncState;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.time.Duration;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Logs how to use the agent when it is ready. */
class ReadyMessage {

    private static final Logger log = LoggerFactory.getLogger(ReadyMessage.class);

    private final Corrosion corrosion;
    private final HttpServerLifecycle server;
    private final Environment environment;

    ReadyMessage(Corrosion corrosion, HttpServerLifecycle server, Environment environment) {
        this.corrosion = corrosion;
        this.server = server;
        this.environment = environment;
    }

    @EventListener
    void ready(ApplicationReadyEvent event) {
        corrosion
                .syncStates()
                .filter(SyncState::isReady)
                .next()
                .elapsed()
                .filter(ready -> server.isRunning())
                .subscribe(ready ->
                        log(Objects.requireNonNull(event.getTimeTaken()).plusMillis(ready.getT1())));
    }

    private void log(Duration taken) {
        String scheme = environment.containsProperty("corrosion.http.ssl.bundle") ? "https" : "http";
        String address =
                scheme + "://" + environment.getProperty("corrosion.http.host", "127.0.0.1") + ":" + server.port();
        log.info(
                "Agent ready after {} ms. Applications: corrosion.agent={}. Command line: corrosion --agent {} status",
                taken.toMillis(),
                address,
                address);
        if (environment.getProperty("corrosion.console.enabled", Boolean.class, false)) {
            log.info("Console: {}{}", address, environment.getProperty("corrosion.console.path", "/corrosion"));
        }
        boolean hasSeeds =
                !environment.getProperty("corrosion.cluster.bootstrap", "").isBlank()
                        || environment.containsProperty("corrosion.cluster.bootstrap[0]");
        if (!hasSeeds && corrosion.status().address().getAddress().isLoopbackAddress()) {
            log.info(
                    "Applications without settings run their own nodes and do not see the data of this agent. To connect one, set corrosion.agent={} in it",
                    address);
            log.info("Other machines cannot reach this node. To form a cluster, set corrosion.security.secret and"
                    + " corrosion.cluster.bootstrap in corrosion.yaml");
        }
    }
}
