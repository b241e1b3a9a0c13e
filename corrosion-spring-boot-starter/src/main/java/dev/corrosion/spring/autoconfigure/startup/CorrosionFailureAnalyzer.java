package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.CorrosionException;
import dev.corrosion.InsecureClusterException;
import dev.corrosion.SchemaException;
import dev.corrosion.Secrets;
import dev.corrosion.UnusableSecretException;
import dev.corrosion.internal.NoAgentException;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.named.NamedDatabaseException;
import dev.corrosion.spring.autoconfigure.CorrosionAgentClientAutoConfiguration;
import dev.corrosion.spring.autoconfigure.lifecycle.NotReadyException;
import dev.corrosion.spring.internal.UnusableIdsException;
import dev.corrosion.spring.listener.InvalidListenerException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.ApplicationContextException;

/** Explains why the node failed to start and how to correct it. */
public final class CorrosionFailureAnalyzer implements FailureAnalyzer {

    private static final List<String> NODE_BEANS = List.of("corrosion", "corrosionOptions", "corrosionNamedDatabases");

    /** Maximum number of causes to examine. */
    private static final int MAX_CAUSES = 32;

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        List<Throwable> causes = causes(failure);
        Throwable root = causes.get(causes.size() - 1);
        if (root instanceof BootVersionCheck.Refusal refusal) {
            return new FailureAnalysis(refusal.description, BootVersionCheck.ADVICE, refusal);
        }
        if (root instanceof StartSettings.Refusal refusal) {
            return new FailureAnalysis(refusal.getMessage(), StartSettings.Refusal.ADVICE, refusal);
        }
        if (!BootVersionCheck.isSupported() && lacksLibrary(causes)) {
            return new FailureAnalysis(BootVersionCheck.requirement() + ": " + root, BootVersionCheck.ADVICE, failure);
        }
        UnusableSecretException secret = first(causes, UnusableSecretException.class);
        if (secret != null) {
            return new FailureAnalysis(
                    "The Corrosion node refuses to start with an unusable secret: " + secret.getMessage(),
                    "Correct the value of " + secret.setting()
                            + ", or define the environment variable or property to which it refers.",
                    secret);
        }
        CorrosionException known = first(causes, CorrosionException.class);
        if (known != null && causes.stream().anyMatch(OpeningFailure::isFullDisk)) {
            return new FailureAnalysis(
                    "Corrosion cannot write, because the disk is full: " + known.getMessage(),
                    "Free space on the volume of corrosion.node.data-directory, or enlarge it, and start again. Keep the files of the"
                            + " database, also the one that ends in -wal.",
                    known);
        }
        if (known instanceof NamedDatabaseException named) {
            return new FailureAnalysis(named.problem(), named.action(), named);
        }
        if (known instanceof UnusableIdsException) {
            return new FailureAnalysis(
                    known.getMessage(), "Change the entities named above. The rows that exist keep their ids.", known);
        }
        String action = known == null ? null : actionByType(known);
        if (known != null && action != null) {
            return analysis(known, action);
        }
        // A failing query in an application runner is a CorrosionException, too; its stack trace is more helpful than
        // an analysis.
        if (known != null && causes.stream().anyMatch(CorrosionFailureAnalyzer::servesHttp)) {
            return new FailureAnalysis(
                    "The HTTP API of Corrosion failed to start: " + known.getMessage(),
                    "Correct the property named above, or remove corrosion.http.* to start without the HTTP API.",
                    known);
        }
        if (known != null && causes.stream().anyMatch(CorrosionFailureAnalyzer::connectsToAnAgent)) {
            return new FailureAnalysis(
                    "This application cannot use its Corrosion agent: " + known.getMessage(),
                    "Check that the agent at corrosion.agent is running and ready, and that it accepts corrosion.agent-token."
                            + " Increase corrosion.agent-timeout if the agent needs more time.",
                    known);
        }
        if (causes.stream().noneMatch(CorrosionFailureAnalyzer::opensTheNode)) {
            return null;
        }
        Optional<String> found = OpeningFailure.action(causes);
        if (known != null) {
            return analysis(
                    known,
                    found.orElse(
                            "Check that corrosion.node.data-directory is writable and not used by another node, and"
                                    + " that corrosion.cluster.host and corrosion.cluster.port can be bound."));
        }
        return found.map(what -> analysis(root, what)).orElse(null);
    }

    /** Returns whether a bean of Corrosion needs a class or method that does not exist. */
    private static boolean lacksLibrary(List<Throwable> causes) {
        return causes.stream().anyMatch(LinkageError.class::isInstance)
                && causes.stream()
                        .map(cause -> String.valueOf(cause.getMessage()))
                        .anyMatch(text -> text.contains("dev.corrosion.") || text.contains("'corrosion"));
    }

    private static @Nullable String actionByType(CorrosionException cause) {
        if (cause instanceof InsecureClusterException) {
            return "Set corrosion.security.secret to the same value on all nodes (" + Secrets.howToMakeKey()
                    + "), or set corrosion.security.bundle to an SSL bundle with a"
                    + " certificate from an authority that all nodes trust, or set corrosion.cluster.host=127.0.0.1 to"
                    + " listen on this machine only.";
        }
        if (cause instanceof SchemaException) {
            return "Correct the schema named above (corrosion.schema.locations or a CorrosionSchema bean). The database was"
                    + " not changed.";
        }
        if (cause instanceof InvalidListenerException) {
            return "Correct the method named above or its @CorrosionListener annotation, or set"
                    + " corrosion.listener.enabled=false to start without listeners.";
        }
        return cause instanceof NotReadyException notReady ? notReady.action() : null;
    }

    private static FailureAnalysis analysis(Throwable cause, String action) {
        if (cause instanceof NotReadyException || cause instanceof InvalidListenerException) {
            return new FailureAnalysis(String.valueOf(cause.getMessage()), action, cause);
        }
        StringBuilder description = new StringBuilder("The Corrosion node could not be opened: ");
        description.append(cause instanceof CorrosionException ? cause.getMessage() : cause.toString());
        Throwable reason = cause.getCause();
        if (reason != null
                && reason.getMessage() != null
                && !description.toString().contains(reason.getMessage())) {
            description.append(" (").append(reason.getMessage()).append(')');
        }
        return new FailureAnalysis(description.toString(), action, cause);
    }

    /** Returns whether the HTTP API failed, when its beans were created or its port was opened. */
    private static boolean servesHttp(Throwable failure) {
        return failure instanceof BeanCreationException creation
                ? String.valueOf(creation.getBeanName()).startsWith("corrosionHttp")
                : failure instanceof ApplicationContextException
                        && String.valueOf(failure.getMessage()).contains("'corrosionHttp");
    }

    private static boolean connectsToAnAgent(Throwable failure) {
        return failure instanceof NoAgentException
                || (failure instanceof BeanCreationException creation
                        && String.valueOf(creation.getResourceDescription())
                                .contains(CorrosionAgentClientAutoConfiguration.class.getSimpleName()));
    }

    /** An import of configuration opens the node before there are beans. */
    private static boolean opensTheNode(Throwable failure) {
        return failure instanceof OpeningException
                || (failure instanceof BeanCreationException creation && NODE_BEANS.contains(creation.getBeanName()));
    }

    static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
    }

    static <T> @Nullable T first(List<Throwable> causes, Class<T> type) {
        return causes.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }
}
