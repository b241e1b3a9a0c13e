package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import java.net.BindException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Actions for failures to open the node that are caused by its environment. */
final class OpeningFailure {

    private static final String MUSL =
            "Use the latest patch of Spring Boot, or set the version of Netty: with Maven, add"
                    + " <netty.version>4.2.21.Final</netty.version> to the properties; with Gradle, set"
                    + " ext['netty.version'] = '4.2.21.Final'. Or use an image with glibc, such as eclipse-temurin:25-jre, or set"
                    + " corrosion.agent=http://<host of an agent>:8788, which needs no native library.";

    private static final String NATIVE_LIBRARY =
            "Check that java.io.tmpdir is writable and not mounted with noexec, and that sqlite-jdbc 3.51.3 or later and the"
                    + " netty-codec-native-quic jar for this platform, in the version of netty-codec-classes-quic, are on the class path.";

    private static final String CERTIFICATES =
            "Correct the SSL bundle (corrosion.security.bundle, defined by spring.ssl.bundle.pem.*). It must contain the"
                    + " private key and certificate of the node, intermediate certificates if there are any, and the trusted"
                    + " authorities. The tool dev.corrosion.tls.Tls shows the content of a file and creates certificates.";

    private OpeningFailure() {}

    /** SQLite and the operating system tell a full disk only by text, as does the node if SQLite reports an I/O error for it. */
    static boolean isFullDisk(Throwable cause) {
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        return message.contains("disk is full") || message.contains("no space left") || message.contains("disk quota");
    }

    /** For certificates the causes are examined first, since one such as an expiry is more specific. */
    static Optional<String> action(List<Throwable> causes) {
        Optional<Reason> reason = causes.stream()
                .filter(OpeningException.class::isInstance)
                .map(cause -> ((OpeningException) cause).reason())
                .findFirst();
        if (reason.isPresent() && reason.get() != Reason.CERTIFICATES) {
            return reason.map(OpeningFailure::action);
        }
        return causes.stream()
                .flatMap(cause -> foreignAction(cause).stream())
                .findFirst()
                .or(() -> reason.map(OpeningFailure::action));
    }

    private static String action(Reason reason) {
        return switch (reason) {
            case NO_CORE -> "Set corrosion.agent, or add corrosion-spring-boot-starter to run a node.";
            case INVALID_ADDRESS -> "Correct the property named above.";
            case NO_ADDRESS_IN_NETWORK ->
                "Correct corrosion.cluster.network, or set corrosion.cluster.host on this machine.";
            case DATABASE_IN_USE ->
                "Stop the other process, or set corrosion.node.data-directory to another directory. Each node needs a"
                        + " database of its own.";
            case DAMAGED -> "Restore a backup as described above. Keep the damaged files until the node runs again.";
            case NATIVE_LIBRARY -> NATIVE_LIBRARY;
            case UNSAFE_SQLITE -> "Change the version of sqlite-jdbc as described above.";
            case MUSL -> MUSL;
            case CERTIFICATES -> CERTIFICATES;
        };
    }

    /** Returns the action for an exception of the JDK, of which some differ by their text only. */
    private static Optional<String> foreignAction(Throwable cause) {
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        if (cause instanceof BindException) {
            return Optional.of(message.contains("in use") ? portInUse() : addressNotHere());
        }
        if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
            return Optional.of(
                    "Renew the certificate if it has expired. If it is not valid yet, check the clocks of this machine"
                            + " and of the machine that issued it.");
        }
        boolean ofLibrary = message.contains("sqlite") || message.contains("netty") || message.contains("quic");
        return cause instanceof UnsatisfiedLinkError || (cause instanceof LinkageError && ofLibrary)
                ? Optional.of(NATIVE_LIBRARY)
                : Optional.empty();
    }

    private static String portInUse() {
        return "Stop the process that uses this UDP port, or change corrosion.cluster.port. Without this property, or with"
                + " 0, the node uses a free port; seed nodes need a fixed one.";
    }

    private static String addressNotHere() {
        return "Set corrosion.cluster.host to an address of this machine, or remove it. If other nodes reach this node at"
                + " another address, for example behind NAT or in a container, set corrosion.cluster.advertised-host.";
    }
}
