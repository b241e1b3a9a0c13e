package dev.corrosion.http.autoconfigure;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;

/** Creates the TLS context of the HTTP server from an SSL bundle. */
final class ServerTls {

    private ServerTls() {}

    /** @param need whether clients must present a certificate */
    static SslContext context(SslBundle bundle, boolean need) throws SSLException {

        SslContextBuilder builder = SslContextBuilder.forServer(
                        bundle.getManagers().getKeyManagerFactory())
                .sslProvider(SslProvider.JDK)
                .clientAuth(need ? ClientAuth.REQUIRE : ClientAuth.NONE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        Protocol.ALPN,
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2,
                        ApplicationProtocolNames.HTTP_1_1))
                .ciphers(ciphers(bundle.getOptions()), SupportedCipherSuiteFilter.INSTANCE);
        if (need) {
            builder.trustManager(bundle.getManagers().getTrustManagerFactory());
        }
        String[] protocols = bundle.getOptions().getEnabledProtocols();
        return builder.protocols(protocols == null ? new String[] {"TLSv1.3", "TLSv1.2"} : protocols)
                .build();
    }

    private static List<String> ciphers(SslOptions options) {
        String[] ciphers = options.getCiphers();
        return ciphers == null ? Http2SecurityUtil.CIPHERS : Arrays.asList(ciphers);
    }
}
