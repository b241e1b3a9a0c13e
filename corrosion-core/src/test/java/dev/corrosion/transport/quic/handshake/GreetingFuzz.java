package dev.corrosion.transport.quic.handshake;

import dev.corrosion.fuzz.Budget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Decodes input of unauthenticated clients: the greeting, the address token sent before the handshake, and the error
 * code with which a connection is closed.
 */
public final class GreetingFuzz {

    public static final InetSocketAddress CLIENT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9);

    /** Maximum length of the exception message, which is logged and sent to the peer. */
    private static final int MAX_EXPLANATION = 1000;

    private GreetingFuzz() {}

    /** Called by Jazzer, which requires this name. */
    public static void fuzzerTestOneInput(byte[] input) {
        Budget.check(input.length, () -> {
            hello(input);
            token(input);
            alert(input);
        });
    }

    private static void hello(byte[] input) {
        try {
            HelloFrame hello = HelloFrame.decode(input);
            byte[] once = hello.encode();
            HelloFrame again = HelloFrame.decode(once);
            if (!again.equals(hello) || !Arrays.equals(once, again.encode())) {
                throw new AssertionError("greeting changes when encoded and decoded: " + hello + " becomes " + again);
            }
            if (hello.cluster().chars().anyMatch(Character::isISOControl)) {
                throw new AssertionError("cluster ID contains control characters");
            }
        } catch (RefusedException e) {
            String explanation = String.valueOf(e.getMessage());
            if (explanation.isBlank() || explanation.length() > MAX_EXPLANATION) {
                throw new AssertionError("missing or too long explanation: " + explanation, e);
            }
        }
    }

    private static void token(byte[] input) {
        RetryTokens tokens = tokens();
        ByteBuf token = Unpooled.wrappedBuffer(input);
        int offset = tokens.validateToken(token, CLIENT);
        if (token.readerIndex() != 0 || offset < -1 || offset > input.length || offset > tokens.maxTokenLength()) {
            throw new AssertionError("invalid position of the connection ID: " + offset);
        }
        if (tokens.validateToken(token, new InetSocketAddress(CLIENT.getAddress(), CLIENT.getPort() + 1)) != -1) {
            throw new AssertionError("accepted the token of another address");
        }
    }

    public static RetryTokens tokens() {
        return new RetryTokens(new byte[RetryTokens.KEY_BYTES], () -> 0L, () -> true);
    }

    private static void alert(byte[] input) {
        int error = input.length < Integer.BYTES
                ? input.length
                : ByteBuffer.wrap(input).getInt();
        if (TlsAlert.isAlert(error) && TlsAlert.explain(TlsAlert.of(error)).isBlank()) {
            throw new AssertionError("no explanation for alert " + error);
        }
    }
}
