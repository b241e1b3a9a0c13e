package dev.corrosion.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("medium")
class ClusterAuthorityTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final String SECRET = "correct horse battery staple";
    private static final String OTHER_SECRET = "the secret of another cluster";
    private static final ClusterAuthority AUTHORITY = ClusterAuthority.fromSecret(SECRET);
    private static final ActorId ACTOR = new ActorId(UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"));

    @Test
    void derivesSameAuthorityFromSameSecret() throws Exception {
        X509Certificate again = certificateOf(ClusterAuthority.fromSecret(SECRET));
        assertThat(again.getPublicKey()).isEqualTo(certificateOf(AUTHORITY).getPublicKey());
        assertThat(again.getSubjectX500Principal())
                .isEqualTo(certificateOf(AUTHORITY).getSubjectX500Principal());
        assertThat(certificateOf(ClusterAuthority.fromSecret(OTHER_SECRET)).getPublicKey())
                .isNotEqualTo(again.getPublicKey());
        assertThatCode(() -> again.verify(again.getPublicKey())).doesNotThrowAnyException();
    }

    @Test
    void derivesSameKeyInAllReleases() {
        // Calculated independently with Python's hashlib and standard curve arithmetic.
        byte[] key = certificateOf(AUTHORITY).getPublicKey().getEncoded();
        assertThat(HexFormat.of().formatHex(key))
                .endsWith("abbc986ab2841098e5c06c9f201a06ec36af76841e3534d252cdc57da9475c50fa");
    }

    @Test
    void neitherStretchesNorStoresARandomKey(@TempDir Path directory) {
        DerivedKeyFile file = new DerivedKeyFile(directory.resolve("corrosion.db.key"));
        for (int start = 0; start < 2; start++) {
            ECPrivateKey key = (ECPrivateKey)
                    SecretKeys.fromSecret("random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=", file)
                            .getPrivate();

            // Calculated independently with Python's hashlib, with one iteration.
            assertThat(key.getS().toString(16))
                    .isEqualTo("e24411cc9879bbd1f43b800b7cda83eaca9f4369ff51840878c0e2f36cc6bb3f");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void rejectsShortSecret() {
        assertThatThrownBy(() -> ClusterAuthority.fromSecret("short"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("random-key:$(openssl rand");
    }

    @Test
    void issuesSeparateKeysAndCertificatesWithActor() throws Exception {
        NodeIdentity one = AUTHORITY.issue(ACTOR, NOW, List.of());
        NodeIdentity two = AUTHORITY.issue(ACTOR, NOW, List.of());
        assertThat(one.certificate().getPublicKey())
                .isNotEqualTo(two.certificate().getPublicKey());
        assertThat(ActorUri.read(one.certificate())).isEqualTo(ACTOR);
        assertThat(one.development()).isFalse();
        assertThat(one.toString()).doesNotContainIgnoringCase("key");
    }

    @Test
    void acceptsMembersInBothDirections() {
        X509Certificate[] chain = {AUTHORITY.issue(ACTOR, NOW, List.of()).certificate()};
        ClusterTrustManager trust = trust(ClusterAuthority.fromSecret(SECRET), NOW);
        assertThatCode(() -> trust.checkClientTrusted(chain, "UNKNOWN")).doesNotThrowAnyException();
        assertThatCode(() -> trust.checkServerTrusted(chain, "UNKNOWN")).doesNotThrowAnyException();
    }

    @Test
    void rejectsCertificateOfOtherSecret() {
        X509Certificate[] chain = {
            ClusterAuthority.fromSecret(OTHER_SECRET)
                    .issue(ACTOR, NOW, List.of())
                    .certificate()
        };
        assertThatThrownBy(() -> trust(AUTHORITY, NOW).checkClientTrusted(chain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("was not issued from this cluster's secret (corrosion.security.secret)");
    }

    @Test
    void rejectsCertificateOfAuthority() {
        X509Certificate[] chain = {certificateOf(AUTHORITY)};
        assertThatThrownBy(() -> trust(AUTHORITY, NOW).checkClientTrusted(chain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void rejectsMissingCertificate() {
        assertThatThrownBy(() -> trust(AUTHORITY, NOW).checkClientTrusted(new X509Certificate[0], "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("has not sent a certificate");
    }

    @Test
    void acceptsCertificateIssuedWithWrongClock() {
        for (int days : new int[] {3, -3, 1000, -1000, -20_000}) {
            X509Certificate[] chain = {
                AUTHORITY
                        .issue(ACTOR, NOW.plus(Duration.ofDays(days)), List.of())
                        .certificate()
            };
            assertThatCode(() -> trust(AUTHORITY, NOW).checkClientTrusted(chain, "UNKNOWN"))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void namesClocksIfCertificateIsNotValidYet() throws Exception {
        X509Certificate[] chain = {leaf(ActorUri.of(ACTOR))};
        assertThatThrownBy(() -> trust(AUTHORITY, NOW.minus(Duration.ofDays(2))).checkClientTrusted(chain, "UNKNOWN"))
                .hasMessageContaining("check the clocks");
    }

    @Test
    void rejectsCertificateWithoutValidActor() throws Exception {
        assertThatThrownBy(() -> ActorUri.read(leaf("urn:something:else")))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("no actor");
        assertThatThrownBy(() -> ActorUri.read(leaf("urn:corrosion:actor:nonsense")))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("not a UUID");
        assertThatThrownBy(() -> ActorUri.read(leaf("urn:corrosion:actor:1-1-1-1-1")))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("not a UUID");
        assertThatThrownBy(() -> trust(AUTHORITY, NOW)
                        .checkClientTrusted(new X509Certificate[] {leaf("urn:something:else")}, "UNKNOWN"))
                .hasMessageContaining("no actor");
    }

    private static ClusterTrustManager trust(ClusterAuthority authority, Instant now) {
        return new ClusterTrustManager(authority.issue(ACTOR, now, List.of()), Clock.fixed(now, ZoneOffset.UTC));
    }

    /** Returns a certificate issued by the authority, with an arbitrary URI. */
    private static X509Certificate leaf(String uri) throws Exception {
        var pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        var leaf = new Certificates.Leaf(
                new X500Principal("CN=test"),
                uri,
                pair.getPublic(),
                BigInteger.TWO,
                NOW.minusSeconds(60),
                NOW.plusSeconds(60));
        return Certificates.leaf(
                leaf,
                new X500Principal("CN=Corrosion cluster"),
                SecretKeys.fromSecret(SECRET, null).getPrivate());
    }

    private static X509Certificate certificateOf(ClusterAuthority authority) {
        return authority.issue(ACTOR, NOW, List.of()).trustAnchors().iterator().next();
    }
}
