package dev.corrosion.postgres.protocol;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of an authentication with SCRAM-SHA-256 (RFC 5802 and 7677), without channel binding. Call {@link #first}, then
 * {@link #last}.
 */
public final class ScramExchange<T> {

    public static final String MECHANISM = "SCRAM-SHA-256";

    private static final int NONCE_BYTES = 18;

    private final ScramUsers<T> users;
    private final String name;
    private final String ownNonce;
    private String header = "";
    private String nonce = "";

    /** Both first messages, which the proof covers. */
    private String exchange = "";

    private @Nullable T user;

    /** @param name name of the user from the startup message; that in the exchange is ignored, as by PostgreSQL */
    public ScramExchange(ScramUsers<T> users, String name) {
        this(users, name, randomNonce());
    }

    ScramExchange(ScramUsers<T> users, String name, String ownNonce) {
        this.users = users;
        this.name = name;
        this.ownNonce = ownNonce;
    }

    private static String randomNonce() {
        byte[] random = new byte[NONCE_BYTES];
        new SecureRandom().nextBytes(random);
        return Base64.getEncoder().encodeToString(random);
    }

    /**
     * Answers the first message of the client, such as {@code n,,n=,r=nonce}.
     *
     * @throws FatalException if it is invalid
     */
    public byte[] first(byte[] message) {
        String text = new String(message, StandardCharsets.UTF_8);
        int bare = text.indexOf(',', text.indexOf(',') + 1) + 1;
        if (!text.startsWith("n,") && !text.startsWith("y,")) {
            throw invalid(
                    text.startsWith("p=") ? "channel binding is not supported" : "it begins with an unknown flag");
        }
        header = text.substring(0, bare);
        String body = text.substring(bare);
        if (!header.equals("n,,") && !header.equals("y,,")) {
            throw invalid("authorization for another user is not supported");
        }
        String[] attributes = body.split(",", -1);
        if (attributes.length < 2
                || !attributes[0].startsWith("n=")
                || attributes[1].length() <= 2
                || !attributes[1].startsWith("r=")) {
            throw invalid("the nonce is missing");
        }
        nonce = attributes[1].substring(2) + ownNonce;
        String answer = "r=" + nonce + ",s=" + Base64.getEncoder().encodeToString(users.salt(name)) + ",i="
                + ScramUsers.ITERATIONS;
        exchange = body + "," + answer;
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Checks the last message of the client, such as {@code c=biws,r=nonce,p=proof}, and answers it.
     *
     * @return null if the user does not exist or the password is wrong
     * @throws FatalException if it is invalid
     */
    public byte @Nullable [] last(byte[] message) {
        String text = new String(message, StandardCharsets.UTF_8);
        int end = text.lastIndexOf(",p=");
        String binding = "c=" + Base64.getEncoder().encodeToString(header.getBytes(StandardCharsets.UTF_8));
        if (nonce.isEmpty() || end < 0 || !text.substring(0, end).equals(binding + ",r=" + nonce)) {
            throw invalid("it does not belong to the first one");
        }
        byte[] proof;
        try {
            proof = Base64.getDecoder().decode(text.substring(end + ",p=".length()));
        } catch (IllegalArgumentException e) {
            throw invalid("the proof is not valid base64");
        }
        String signed = exchange + "," + text.substring(0, end);
        byte[] signature = null;
        boolean unknown = users.of(name).isEmpty();
        if (unknown) {
            users.unknown().accepts(proof, signed);
        }
        for (ScramUsers.Entry<T> entry : users.of(name)) {
            if (entry.keys().accepts(proof, signed)) {
                user = entry.user();
                signature = entry.keys().signature(signed);
            }
        }
        return signature == null
                ? null
                : ("v=" + Base64.getEncoder().encodeToString(signature)).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the authenticated user. */
    public T user() {
        T found = user;
        if (found == null) {
            throw new IllegalStateException("the client is not authenticated");
        }
        return found;
    }

    private static FatalException invalid(String why) {
        return new FatalException("08P01", "invalid SCRAM message: " + why);
    }
}
