package dev.corrosion.tls;

import dev.corrosion.ActorId;
import dev.corrosion.internal.FileMode;
import dev.corrosion.transport.identity.CertificateFacts;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Command line tool that creates an authority and certificates of nodes, and prints certificates. It can be started
 * from the JAR of an application:
 *
 * <pre>
 *   java -cp app.jar -Dloader.main=dev.corrosion.tls.Tls org.springframework.boot.loader.launch.PropertiesLauncher ca --out ca
 * </pre>
 *
 * Files are never overwritten. The exit code is 0 on success; otherwise it is 1, and the reason is printed to standard
 * error.
 */
public final class Tls {

    private static final int CA_DAYS = 3650;
    private static final int NODE_DAYS = 365;
    private static final Pattern TAG = Pattern.compile("[A-Za-z0-9._-]+");

    private static final String USAGE = """
            Creates certificates for the nodes of a cluster.

              ca   --out DIR [--name NAME] [--days N]
                   creates an authority: DIR/ca.crt, needed by all nodes, and DIR/ca.key, needed by none (3650 days)
              node --ca DIR --out DIR [--name NAME] [--actor ID] [--tags A,B] [--days N]
                   creates the files of a node: node.crt, node.key and a copy of ca.crt (365 days). With the actor ID
                   of its database, only that node can use the certificate. Tags are used by write rules
              show FILE
                   prints the certificates in a PEM file, with the values for corrosion.security.revoked
            """;

    private final Clock clock;
    private final PrintStream out;
    private final PrintStream err;

    /** Creates the tool with a clock and the streams for its output. */
    public Tls(Clock clock, PrintStream out, PrintStream err) {
        this.clock = clock;
        this.out = out;
        this.err = err;
    }

    /** Runs one command. */
    public static void main(String[] arguments) {
        System.exit(new Tls(Clock.systemUTC(), System.out, System.err).run(arguments));
    }

    /** Runs one command and returns its exit code. */
    public int run(String... arguments) {
        if (arguments.length == 0 || arguments[0].equals("help") || arguments[0].equals("--help")) {
            out.print(USAGE);
            return arguments.length == 0 ? 1 : 0;
        }
        List<String> rest = List.of(arguments).subList(1, arguments.length);
        try {
            switch (arguments[0]) {
                case "ca" -> ca(Arguments.parse(rest, Set.of("--out", "--name", "--days")));
                case "node" ->
                    node(Arguments.parse(rest, Set.of("--ca", "--out", "--name", "--actor", "--tags", "--days")));
                case "show" -> show(Arguments.parse(rest, Set.of()));
                default ->
                    throw new UsageException("unknown command " + arguments[0] + "; supported are ca, node, show");
            }
            return 0;
        } catch (UsageException e) {
            err.println("tls: " + e.getMessage());
            return 1;
        }
    }

    private void ca(Arguments arguments) {
        arguments.requireOnlyOptions();
        Path directory = arguments.path("--out");
        Duration validity = arguments.days("--days", CA_DAYS);
        PemFiles.requireNone(directory, PemFiles.AUTHORITY, PemFiles.AUTHORITY_KEY);
        Authority authority =
                Authority.create(arguments.find("--name").orElse("Corrosion authority"), clock.instant(), validity);
        PemFiles.write(directory, PemFiles.AUTHORITY_KEY, authority.key());
        PemFiles.write(directory, PemFiles.AUTHORITY, authority.certificate());
        warnIfPermissionsUnsupported(directory, PemFiles.AUTHORITY_KEY);
        out.println("Created the authority in " + directory + ". Everyone who has " + PemFiles.AUTHORITY_KEY
                + " can add nodes to the cluster: do not copy it to the nodes.");
        describe(authority.certificate());
    }

    private void node(Arguments arguments) {
        arguments.requireOnlyOptions();
        Path directory = arguments.path("--out");
        Duration validity = arguments.days("--days", NODE_DAYS);
        ActorId actor = actor(arguments.find("--actor").orElse(null));
        Authority authority = PemFiles.authority(arguments.path("--ca"));
        PemFiles.requireNone(directory, PemFiles.NODE, PemFiles.NODE_KEY, PemFiles.AUTHORITY);
        String name = arguments.find("--name").orElse(actor == null ? "Corrosion node" : actor.toString());
        Authority.Issued issued = authority.issue(name, actor, tags(arguments), clock.instant(), validity);
        PemFiles.write(directory, PemFiles.NODE_KEY, issued.key());
        PemFiles.write(directory, PemFiles.NODE, issued.certificate());
        PemFiles.write(directory, PemFiles.AUTHORITY, authority.certificate());
        warnIfPermissionsUnsupported(directory, PemFiles.NODE_KEY);
        out.println("Created the files of the node in " + directory + ".");
        describe(issued.certificate());
    }

    private static @Nullable ActorId actor(@Nullable String text) {
        try {
            return text == null ? null : ActorId.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(
                    "--actor must be an actor ID (a UUID, shown by /actuator/corrosion/node), not " + text, e);
        }
    }

    private static List<String> tags(Arguments arguments) {
        List<String> tags = arguments
                .find("--tags")
                .map(text -> List.of(text.split(",", -1)))
                .orElse(List.of());
        if (!tags.stream().allMatch(tag -> TAG.matcher(tag).matches())) {
            throw new UsageException(
                    "--tags must be a comma-separated list of names with letters, digits, '-', '_' and '.'");
        }
        return tags;
    }

    private void warnIfPermissionsUnsupported(Path directory, String key) {
        if (!FileMode.isSupported(directory)) {
            err.println("tls: this file system does not support POSIX permissions: make sure that nobody else can read "
                    + directory.resolve(key));
        }
    }

    private void show(Arguments arguments) {
        if (arguments.positional().size() != 1) {
            throw new UsageException("show requires exactly one file");
        }
        Path file = Path.of(arguments.positional().get(0));
        try (InputStream input = new BufferedInputStream(Files.newInputStream(file))) {
            var found = CertificateFactory.getInstance("X.509").generateCertificates(input);
            if (found.isEmpty()) {
                throw new UsageException("no certificate found in " + file);
            }
            found.forEach(certificate -> describe((X509Certificate) certificate));
        } catch (IOException | CertificateException e) {
            throw new UsageException("cannot read a certificate from " + file + ": " + e.getMessage(), e);
        }
    }

    private void describe(X509Certificate certificate) {
        out.println("subject      " + certificate.getSubjectX500Principal());
        out.println("issuer       " + certificate.getIssuerX500Principal());
        out.println("serial       " + CertificateFacts.serial(certificate));
        out.println("fingerprint  " + CertificateFacts.fingerprint(certificate));
        out.println("valid        " + certificate.getNotBefore().toInstant() + " to "
                + certificate.getNotAfter().toInstant());
        names(certificate);
        out.println();
    }

    private void names(X509Certificate certificate) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            if (names != null) {
                names.forEach(name -> out.println("name         " + name.get(1)));
            }
        } catch (CertificateParsingException e) {
            throw new UsageException("cannot read the names in the certificate: " + e.getMessage(), e);
        }
    }
}
