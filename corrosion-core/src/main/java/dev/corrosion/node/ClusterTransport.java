package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CertificateSource;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import dev.corrosion.node.members.SeedHosts;
import dev.corrosion.node.members.UncachedLookup;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.security.DevelopmentSecret;
import dev.corrosion.node.security.RevocationList;
import dev.corrosion.transport.identity.ActorUri;
import dev.corrosion.transport.identity.CertificateIdentity;
import dev.corrosion.transport.identity.ClusterAuthority;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import dev.corrosion.transport.network.AdvertisedHost;
import dev.corrosion.transport.quic.QuicOptions;
import dev.corrosion.transport.quic.QuicTransport;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the transport with the identity that the options configure. */
final class ClusterTransport {

    private static final NodeLog log = new NodeLog(ClusterTransport.class);

    /**
     * How long the start and each later check wait for the addresses of the seed nodes, which select the network whose address is
     * advertised.
     */
    private static final Duration NAMES_PATIENCE = Duration.ofSeconds(2);

    private ClusterTransport() {}

    static QuicTransport open(CorrosionOptions options, ClusterBinding binding, ActorId actorId, Clock clock) {
        return open(options, binding, identity(options, actorId, keyFile(options), clock), clock);
    }

    /** Opens a transport that writes no file. It takes the actor ID that its certificate names, if any, since peers demand that. */
    static QuicTransport openVisitor(CorrosionOptions options, ClusterBinding binding, ActorId unused, Clock clock) {
        CertificateSource certificates = options.certificates();
        ActorId actorId =
                certificates == null ? unused : certifiedActor(certificates).orElse(unused);
        return open(options, binding, identity(options, actorId, null, clock), clock);
    }

    private static Optional<ActorId> certifiedActor(CertificateSource certificates) {
        try {
            return ActorUri.find(certificates.load().chain().get(0));
        } catch (CertificateException | CorrosionException e) {
            return Optional.empty(); // creating the identity reports it
        }
    }

    private static QuicTransport open(
            CorrosionOptions options, ClusterBinding binding, NodeIdentity identity, Clock clock) {
        Revocations revoked = RevocationList.read(options, identity.actorId());
        AdvertisedHost advertised = advertised(options, binding);
        String cluster = options.cluster().id();
        QuicOptions quic = QuicOptions.of(binding.address(), advertised, identity, revoked, cluster);
        try {
            return QuicTransport.open(quic, clock);
        } catch (CorrosionException e) {
            if (!binding.anyPortIfTaken() || !(e.getCause() instanceof BindException)) {
                throw e;
            }
            log.info(
                    "Port {} is in use; using a free port instead. To make this node a seed node, set"
                            + " corrosion.cluster.port",
                    binding.address().getPort());
            InetSocketAddress anyPort = new InetSocketAddress(binding.address().getAddress(), 0);
            return QuicTransport.open(QuicOptions.of(anyPort, advertised, identity, revoked, cluster), clock);
        }
    }

    private static AdvertisedHost advertised(CorrosionOptions options, ClusterBinding binding) {
        CorrosionOptions.Cluster cluster = options.cluster();
        AdvertisedHost configured = AdvertisedHost.of(cluster.advertisedHost());
        boolean bindsInNetwork = cluster.host() == null && !cluster.networks().isEmpty();
        return bindsInNetwork || configured.isChosen(binding.address().getAddress())
                ? configured.among(seeds(options)).within(cluster.networks())
                : configured;
    }

    /** Returns a lookup of the addresses of the seed nodes. */
    static SeedHosts seeds(CorrosionOptions options) {
        return new SeedHosts(
                options.cluster().bootstrap(), options.cluster().readyNodes(), UncachedLookup.SYSTEM, NAMES_PATIENCE);
    }

    /** Opens a transport on loopback and closes it, which loads native libraries and ciphers. */
    static void preload(CorrosionOptions options, ActorId actorId, Clock clock) {
        // Leaves no file with a secret, since this may be the build of an image.
        NodeIdentity identity =
                issue(authorities(options, keyFile(options), DevelopmentSecret::unshared), actorId, clock);
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        QuicTransport.open(QuicOptions.of(loopback, AdvertisedHost.of(null), identity, Revocations.NONE, ""))
                .close();
    }

    private static Path keyFile(CorrosionOptions options) {
        Path database = options.database().toAbsolutePath();
        return database.resolveSibling(database.getFileName() + ".key");
    }

    private static NodeIdentity identity(
            CorrosionOptions options, ActorId actorId, @Nullable Path keyFile, Clock clock) {
        CertificateSource certificates = options.certificates();
        if (certificates == null) {
            Supplier<ClusterAuthority> ofUser =
                    () -> DevelopmentSecret.ofThisUser().read().authority();
            return issue(authorities(options, keyFile, ofUser), actorId, clock);
        }
        try {
            return CertificateIdentity.of(certificates.load(), actorId, clock);
        } catch (CorrosionException e) {
            // Sources belong to the API and cannot name the reason. A subclass keeps its type.
            throw e.getClass() == CorrosionException.class
                    ? new OpeningException(Reason.CERTIFICATES, String.valueOf(e.getMessage()), e.getCause())
                    : e;
        }
    }

    private static NodeIdentity issue(List<ClusterAuthority> authorities, ActorId actorId, Clock clock) {
        return authorities.get(0).issue(actorId, clock.instant(), authorities.subList(1, authorities.size()));
    }

    /** Returns the authority of this cluster, and then others whose certificates are accepted. Slow if secrets are new. */
    private static List<ClusterAuthority> authorities(
            CorrosionOptions options, @Nullable Path keyFile, Supplier<ClusterAuthority> withoutSecret) {
        String secret = options.secret();
        ClusterAuthority own = secret == null ? withoutSecret.get() : ClusterAuthority.fromSecret(secret, keyFile);
        return Stream.concat(Stream.of(own), options.acceptedSecrets().stream().map(ClusterAuthority::fromSecret))
                .toList();
    }
}
