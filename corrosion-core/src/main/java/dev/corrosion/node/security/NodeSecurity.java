package dev.corrosion.node.security;

import dev.corrosion.ActorId;
import dev.corrosion.CertificateSource;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeCertificates;
import dev.corrosion.NodeStatus;
import dev.corrosion.Secrets;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.identity.ActorUri;
import dev.corrosion.transport.identity.CertificateFacts;
import dev.corrosion.transport.identity.CertificateIdentity;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the certificates, the {@link DevelopmentSecret} and the revocation list of a running node up to date: checks them periodically, and hands
 * changes to the transport and to membership. Invalid files change nothing. Thread-safe.
 */
public final class NodeSecurity implements AutoCloseable {

    private static final NodeLog log = new NodeLog(NodeSecurity.class);

    private static final Duration INTERVAL = Duration.ofSeconds(CertificateSource.CHECK_SECONDS);

    /** Interval of the reminders in the log that this node's certificate expires. */
    private static final Duration REMINDER = Duration.ofDays(1);

    /** Warnings about certificates of peers shown at a time. */
    private static final int MAX_PEER_WARNINGS = 5;

    private final CorrosionOptions options;
    private final Host host;
    private final Clock clock;
    private final Transport transport;
    private final ActorId self;
    private final Consumer<Set<ActorId>> ban;
    private final @Nullable DevelopmentSecret development;

    private volatile Runnable stopLooking = () -> {};
    private volatile Runnable stopListening = () -> {};
    private boolean looking;
    private boolean closed;
    private Revocations configured = Revocations.NONE;
    private Revocations called = Revocations.NONE;
    private Revocations refused = Revocations.NONE;
    private Set<ActorId> banned = Set.of();
    private @Nullable Instant reminded;

    /** Error of the last check; reported if the next check finds it again. */
    private @Nullable String unusable;

    private volatile Optional<String> certificatesFailure = Optional.empty();
    private volatile Optional<String> revocationsFailure = Optional.empty();

    /** @param ban receives the revoked actors, which membership must exclude */
    public NodeSecurity(NodeContext context, Consumer<Set<ActorId>> ban) {
        this.options = context.options();
        this.host = context.host();
        this.clock = context.clock();
        this.transport = context.transport();
        this.self = context.self();
        this.ban = ban;
        this.development =
                transport.identity().filter(NodeIdentity::development).isPresent()
                        ? DevelopmentSecret.ofThisUser()
                        : null;
    }

    /** Starts the periodic checks. */
    public synchronized void start() {
        String secret = options.secret();
        if (secret != null) {
            Secrets.weakness(secret).ifPresent(why -> log.warn("corrosion.security.secret {}", why));
        }
        CertificateSource source = options.certificates();
        if (source != null) {
            stopListening = source.onChange(this::look);
        }
        if (source != null
                || development != null
                || options.revokedFile() != null
                || !options.revoked().isEmpty()) {
            look();
            lookAgainAndAgain();
        }
    }

    private void lookAgainAndAgain() {
        if (!looking && !closed) {
            looking = true;
            stopLooking = host.every("security", INTERVAL, this::look);
        }
    }

    /** Applies what has changed. */
    synchronized void look() {
        if (closed) {
            return;
        }
        CertificateSource source = options.certificates();
        if (source != null) {
            renew(source);
            remind(clock.instant());
        }
        if (development != null) {
            follow(development.read());
        }
        try {
            configured = RevocationList.read(options, self);
            revocationsFailure = Optional.empty();
        } catch (CorrosionException e) {
            if (revocationsFailure.isEmpty()) {
                log.warn("Failed to read the revocation list; the previous one stays in force: {}", e.getMessage());
            }
            revocationsFailure = Optional.of("the revocation list is outdated: " + e.getMessage());
        }
        refuseRevoked();
    }

    private void renew(CertificateSource source) {
        try {
            NodeCertificates loaded = source.load();
            Optional<NodeIdentity> current = transport.identity();
            if (current.isEmpty() || !current.get().consistsOf(loaded)) {
                NodeIdentity renewed = CertificateIdentity.of(loaded, self, clock);
                transport.renew(renewed);
                reminded = null;
                log.info(
                        "New certificate in use: {}, valid until {}. Links are reopened with it one by one",
                        renewed.certificate().getSubjectX500Principal(),
                        renewed.certificate().getNotAfter().toInstant());
            }
            unusable = null;
            certificatesFailure = Optional.empty();
        } catch (RuntimeException e) {
            String reason = e instanceof CorrosionException ? String.valueOf(e.getMessage()) : e.toString();
            // Files are replaced one by one: for a moment key and certificate may not match.
            boolean again = reason.equals(unusable);
            unusable = reason;
            if (again && certificatesFailure.isEmpty()) {
                log.warn("The new certificate is invalid; the previous one stays in use: {}", reason);
            }
            if (again) {
                certificatesFailure =
                        Optional.of("the new certificate is invalid and the previous one is in use: " + reason);
            }
        }
    }

    private void follow(DevelopmentSecret.Reading secret) {
        if (certificatesFailure.isEmpty()) {
            secret.failure().ifPresent(failure -> log.warn("Failed to share the secret of this user: {}", failure));
        }
        if (!transport.identity().map(secret.authority()::isTrustedBy).orElse(true)) {
            transport.renew(secret.authority().issue(self, clock.instant(), List.of()));
            log.info("The random secret of this user has changed. Links are reopened with the new one");
        }
        certificatesFailure = secret.failure();
    }

    private void remind(Instant now) {
        NodeStatus.Certificate own = own();
        if (own != null
                && CertificateExpiry.isNear(own, now)
                && (reminded == null || now.isAfter(reminded.plus(REMINDER)))) {
            reminded = now;
            log.warn("The certificate of this node {}: {}", CertificateExpiry.inWords(own, now), renewal());
        }
    }

    /** Revokes further nodes and certificates, in addition to the configured ones. */
    public synchronized void revoke(Collection<String> entries) {
        Revocations added = Revocations.parse(entries);
        if (added.actors().contains(self)) {
            throw new IllegalArgumentException("this node itself, actor " + self
                    + ", cannot be revoked here: revoke it on the" + " other nodes, and stop it");
        }
        called = called.and(added);
        refuseRevoked();
        lookAgainAndAgain();
    }

    private void refuseRevoked() {
        Revocations revoked = configured.and(called);
        if (!revoked.equals(refused)) {
            refused = revoked;
            transport.revoke(revoked);
            log.info(
                    "Revoked {} actors, {} certificates by serial number, {} by fingerprint",
                    revoked.actors().size(),
                    revoked.serials().size(),
                    revoked.fingerprints().size());
        }
        // An actor whose certificate is revoked is excluded until it shows another certificate.
        Set<ActorId> out = new HashSet<>(revoked.actors());
        if (!revoked.isEmpty()) {
            transport.peerCertificates().forEach((actor, certificate) -> {
                if (revoked.contains(certificate)) {
                    out.add(actor);
                }
            });
        }
        out.remove(self);
        if (!out.equals(banned)) {
            banned = Set.copyOf(out);
            ban.accept(banned);
        }
    }

    /** Returns the credentials in this node's certificate; without a certificate, its identity. */
    public static Credentials credentials(Transport transport, ActorId self) {
        Optional<NodeIdentity> identity = transport.identity();
        if (identity.isEmpty()) {
            return Credentials.of(self);
        }
        X509Certificate certificate = identity.get().certificate();
        try {
            return new Credentials(ActorUri.find(certificate).orElse(null), ActorUri.tags(certificate));
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate in use has been checked", e);
        }
    }

    /** Returns the kind of credentials in use, as text. */
    public String describe() {
        if (options.certificates() != null) {
            return "certificates";
        }
        return options.secret() == null ? "development (loopback only)" : "secret";
    }

    public NodeStatus.Certificates certificates() {
        return new NodeStatus.Certificates(own(), transport.peerCertificates());
    }

    private NodeStatus.@Nullable Certificate own() {
        return transport
                .identity()
                .map(identity -> CertificateFacts.of(identity.certificate()))
                .orElse(null);
    }

    /** Returns the security problems that keep this node out of its cluster. */
    public List<String> problems() {
        NodeStatus.Certificate own = own();
        Instant now = clock.instant();
        return own == null || !CertificateExpiry.isExpired(own, now)
                ? List.of()
                : List.of("the certificate of this node " + CertificateExpiry.inWords(own, now)
                        + ", and other nodes refuse it: " + renewal());
    }

    /** Returns the security warnings. */
    public List<String> warnings(Instant now) {
        List<String> warnings = new ArrayList<>();
        certificatesFailure.ifPresent(warnings::add);
        revocationsFailure.ifPresent(warnings::add);
        NodeStatus.Certificates certificates = certificates();
        NodeStatus.Certificate own = certificates.own();
        if (own != null && CertificateExpiry.isNear(own, now) && !CertificateExpiry.isExpired(own, now)) {
            warnings.add("the certificate of this node " + CertificateExpiry.inWords(own, now) + ": " + renewal());
        }
        certificates.peers().entrySet().stream()
                .filter(peer -> !peer.getKey().equals(self) && CertificateExpiry.isNear(peer.getValue(), now))
                .limit(MAX_PEER_WARNINGS)
                .forEach(peer -> warnings.add("the certificate of member " + peer.getKey() + " "
                        + CertificateExpiry.inWords(peer.getValue(), now) + ", as last seen"));
        return warnings;
    }

    private String renewal() {
        return options.certificates() != null
                ? "replace the certificate and its key at their source (corrosion.security.bundle, or the files); the node"
                        + " picks them up while it runs"
                : "restart the application, which creates a new one";
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        // Outside the lock: stopping waits for a check in progress.
        stopListening.run();
        stopLooking.run();
    }
}
