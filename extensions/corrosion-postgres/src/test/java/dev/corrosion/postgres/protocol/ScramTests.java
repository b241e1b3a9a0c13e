package dev.corrosion.postgres.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScramTests {

    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO";

    private final ScramUsers<String> users = new ScramUsers<>(
            List.of("tool:one", "tool:two", "other:three"), u -> u.split(":", 2)[0], u -> u.split(":", 2)[1]);

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Example of RFC 7677. */
    @Test
    void acceptsProofOfRfc() {
        String first = "n=user,r=" + NONCE;
        String server = "r=" + NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
        String last = "c=biws,r=" + NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
        String exchange = first + "," + server + "," + last;
        ScramKeys keys = ScramKeys.of("pencil", Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ=="), 4096);

        assertThat(keys.accepts(Base64.getDecoder().decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="), exchange))
                .isTrue();
        assertThat(keys.accepts(Base64.getDecoder().decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVA="), exchange))
                .isFalse();
        assertThat(keys.signature(exchange))
                .isEqualTo(Base64.getDecoder().decode("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
    }

    /** Answers as a client with this password does. Returns whether the server accepts it. */
    private boolean authenticate(ScramExchange<String> exchange, String password) {
        String first = "n=,r=" + NONCE;
        String server = new String(exchange.first(bytes("n,," + first)), StandardCharsets.UTF_8);
        String[] attributes = server.split(",", 3);
        assertThat(attributes[0]).startsWith("r=" + NONCE).hasSizeGreaterThan(NONCE.length() + 20);
        assertThat(attributes[2]).isEqualTo("i=4096");
        String last = "c=biws," + attributes[0];
        String signed = first + "," + server + "," + last;
        byte[] proof = ScramClient.proof(password, Base64.getDecoder().decode(attributes[1].substring(2)), signed);
        byte[] answer = exchange.last(bytes(last + ",p=" + Base64.getEncoder().encodeToString(proof)));
        return answer != null;
    }

    @Test
    void findsUserByPasswordAmongUsersOfTheSameName() {
        ScramExchange<String> exchange = new ScramExchange<>(users, "tool");

        assertThat(authenticate(exchange, "two")).isTrue();
        assertThat(exchange.user()).isEqualTo("tool:two");
    }

    @Test
    void refusesWrongPasswordAndUnknownUserAlike() {
        assertThat(authenticate(new ScramExchange<>(users, "tool"), "three")).isFalse();
        assertThat(authenticate(new ScramExchange<>(users, "nobody"), "one")).isFalse();
    }

    @Test
    void saltOfUnknownUserIsAlwaysTheSame() {
        assertThat(users.salt("nobody")).isEqualTo(users.salt("nobody")).hasSize(16);
        assertThat(users.salt("nobody")).isNotEqualTo(users.salt("nobody2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n",
                "n,,",
                "n,,n=",
                "n,,n=,r=",
                "p=tls-server-end-point,,n=,r=x",
                "n,a=admin,n=,r=x",
                "x,,n=,r=x"
            })
    void refusesInvalidFirstMessage(String message) {
        ScramExchange<String> exchange = new ScramExchange<>(users, "tool");

        assertThatThrownBy(() -> exchange.first(bytes(message)))
                .isInstanceOf(FatalException.class)
                .hasMessageStartingWith("invalid SCRAM message: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "c=biws,r=other,p=AAAA",
                "c=eSws,r=aserver,p=AAAA",
                "c=biws,r=aserver,p=*",
                "c=biws,r=aserver"
            })
    void refusesInvalidLastMessage(String message) {
        ScramExchange<String> exchange = new ScramExchange<>(users, "tool", "server");
        exchange.first(bytes("n,,n=,r=a"));

        assertThatThrownBy(() -> exchange.last(bytes(message)))
                .isInstanceOf(FatalException.class)
                .hasMessageStartingWith("invalid SCRAM message: ");
    }
}
