package dev.corrosion.transport.quic.handshake;

/** Explains TLS alerts (RFC 8446 section 6) with which a peer closes a connection, for operators. */
public final class TlsAlert {

    private static final String CERTIFICATE_REJECTED =
            "it does not accept this node's certificate: check that corrosion.security.secret is the same on both"
                    + " nodes. With corrosion.security.bundle, check that it trusts the authority of this node's"
                    + " certificate, and the clocks (TLS alert ";

    /** Offset of TLS alerts in QUIC error codes (RFC 9001 section 4.8). */
    private static final int QUIC_CRYPTO_ERROR = 0x100;

    private static final int MAX_ALERT = 0xFF;

    private TlsAlert() {}

    public static boolean isAlert(int quicError) {
        return quicError >= QUIC_CRYPTO_ERROR && quicError <= QUIC_CRYPTO_ERROR + MAX_ALERT;
    }

    public static int of(int quicError) {
        return quicError - QUIC_CRYPTO_ERROR;
    }

    public static String explain(int alert) {
        return switch (alert) {
            case 42 -> CERTIFICATE_REJECTED + "bad_certificate)";
            case 46 -> CERTIFICATE_REJECTED + "certificate_unknown)";
            case 48 -> CERTIFICATE_REJECTED + "unknown_ca)";
            case 51 -> CERTIFICATE_REJECTED + "decrypt_error)";
            case 43 ->
                "it does not accept this kind of certificate (TLS alert unsupported_certificate): run the same"
                        + " release on all nodes";
            case 44 ->
                "it has revoked this node's certificate or actor (TLS alert certificate_revoked):"
                        + " see corrosion.security.revoked of that node";
            case 45 ->
                "this node's certificate has expired (TLS alert certificate_expired): check the clocks"
                        + " of both machines, and renew the certificate";
            case 116 ->
                "this node has not sent a certificate (TLS alert certificate_required): set"
                        + " corrosion.security.secret or corrosion.security.bundle on this node";
            case 120 ->
                "it does not support the protocol " + QuicContexts.PROTOCOL + " (TLS alert no_application_protocol):"
                        + " check whether it is another release or another program";
            default -> "the TLS handshake failed (alert " + alert + "): run the same release on all nodes";
        };
    }
}
