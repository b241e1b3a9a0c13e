package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.IpNetwork;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.ssl.SslBundle;

/**
 * The hosts for which callers accept the certificate of a server.
 *
 * @param names host names in lower case, which may begin with {@code *.}
 * @param addresses IP addresses
 */
record CertificateNames(List<String> names, List<String> addresses) {

    /** Types of subject alternative names in RFC 5280. */
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;

    /** A common name that is a host name, in the format of RFC 2253. */
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|[,+])CN=([A-Za-z0-9*.-]+)(?:$|[,+])");

    /** Returns the names of each certificate that a server with this bundle may present. */
    static List<CertificateNames> of(SslBundle bundle) throws GeneralSecurityException {
        KeyStore store = bundle.getStores().getKeyStore();
        if (store == null) {
            return List.of();
        }
        String chosen = bundle.getKey().getAlias();
        List<CertificateNames> all = new ArrayList<>();
        for (String alias : chosen == null ? Collections.list(store.aliases()) : List.of(chosen)) {
            if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                all.add(of(certificate));
            }
        }
        return all;
    }

    /** The common name counts only in a certificate without other names. */
    private static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> alternatives =
                Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        List<String> names = ofType(DNS_NAME, alternatives);
        Matcher common =
                COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
        return new CertificateNames(
                names.isEmpty() && common.find() ? List.of(common.group(1).toLowerCase(Locale.ROOT)) : names,
                ofType(IP_ADDRESS, alternatives));
    }

    private static List<String> ofType(int type, Collection<List<?>> alternatives) {
        return alternatives.stream()
                .filter(entry -> entry.get(0).equals(type))
                .map(entry -> entry.get(1).toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns whether the certificate is valid for a name or an address. A wildcard stands for one label. */
    boolean cover(String host) {
        if (IpNetwork.isLiteral(host)) {
            IpNetwork address = IpNetwork.parse(host);
            return addresses.stream().map(IpNetwork::parse).anyMatch(address::equals);
        }
        String name = host.toLowerCase(Locale.ROOT);
        return names.contains(name) || (name.contains(".") && names.contains("*" + name.substring(name.indexOf('.'))));
    }
}
