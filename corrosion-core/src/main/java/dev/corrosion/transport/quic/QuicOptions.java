package dev.corrosion.transport.quic;

import dev.corrosion.feature.Software;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import dev.corrosion.transport.network.AdvertisedHost;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Options of a {@link QuicTransport}.
 *
 * @param bind address to listen at; port 0 selects a free port
 * @param advertised address or network that is advertised to other nodes
 * @param identity initial identity
 * @param revocations initially revoked nodes and certificates
 * @param cluster cluster ID; empty if there is none
 * @param software announced software
 * @param loopbackOnly whether to refuse addresses of other machines; always true with a development identity
 * @param idleTimeout time without received packets after which a link is closed
 * @param connectTimeout maximum time to open a link, including the greeting
 * @param limits limits of queues
 */
public record QuicOptions(
        InetSocketAddress bind,
        AdvertisedHost advertised,
        NodeIdentity identity,
        Revocations revocations,
        String cluster,
        Software software,
        boolean loopbackOnly,
        Duration idleTimeout,
        Duration connectTimeout,
        Limits limits) {

    public static final Duration DEFAULT_IDLE_TIMEOUT = Duration.ofSeconds(30);
    public static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(5);

    public QuicOptions {
        loopbackOnly = loopbackOnly || identity.development();
        requirePositive("idle timeout", idleTimeout);
        requirePositive("connect timeout", connectTimeout);
    }

    /** Returns options with the default timeouts and limits. */
    public static QuicOptions of(
            InetSocketAddress bind,
            AdvertisedHost advertised,
            NodeIdentity identity,
            Revocations revoked,
            String cluster) {
        return new QuicOptions(
                bind,
                advertised,
                identity,
                revoked,
                cluster,
                Software.current(),
                false,
                DEFAULT_IDLE_TIMEOUT,
                DEFAULT_CONNECT_TIMEOUT,
                Limits.DEFAULT);
    }

    /**
     * Limits of queues. A single item that is larger than a limit is accepted if the queue is empty.
     *
     * @param queuedBytes maximum number of bytes queued for a peer, or for the requester of an exchange
     * @param connectingBytes maximum number of bytes queued for a link that is being opened
     * @param exchangesPerLink maximum number of open exchanges on a link, in each direction
     * @param exchangeTimeout time without progress after which an exchange is aborted
     */
    public record Limits(int queuedBytes, int connectingBytes, int exchangesPerLink, Duration exchangeTimeout) {

        public static final Limits DEFAULT = new Limits(8 << 20, 1 << 20, 64, Duration.ofSeconds(30));

        /**
         * Streams that the QUIC layer permits for each exchange. More than one, since it returns credit for closed
         * streams late.
         */
        static final int QUIC_STREAMS_PER_EXCHANGE = 16;

        public Limits {
            if (queuedBytes <= 0 || connectingBytes <= 0 || exchangesPerLink <= 0) {
                throw new IllegalArgumentException("limits must be positive");
            }
            requirePositive("exchange timeout", exchangeTimeout);
        }
    }

    private static void requirePositive(String what, Duration duration) {
        if (duration.isZero() || duration.isNegative()) {
            throw new IllegalArgumentException("the " + what + " must be positive: " + duration);
        }
    }
}
