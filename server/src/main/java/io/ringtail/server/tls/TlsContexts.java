package io.ringtail.server.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * What the settings and their files say at one time. Immutable. A connection keeps the context that it began with, and
 * the garbage collector frees a context after its last connection.
 *
 * <p>Nodes check that the other's certificate is of a trusted authority, and not its names, as in Redis.
 */
record TlsContexts(
        SslContext forClients,
        SslContext forNodes,
        SslContext toNodes,
        boolean prefersOwnCiphers,
        SslProvider provider,
        X509Certificate certificate,
        PrivateKey key) {

    private record Certified(PrivateKey key, List<X509Certificate> chain) {
        static Certified read(Configuration settings, Setting chainFile, Setting keyFile, Setting password)
                throws IOException {
            if (!settings.differs(chainFile) || !settings.differs(keyFile)) {
                throw new IOException("TLS needs " + chainFile.name() + " and " + keyFile.name());
            }
            List<X509Certificate> chain = PemFiles.certificates(settings.path(chainFile));
            PublicKey certified = chain.getFirst().getPublicKey();
            return new Certified(PemFiles.key(settings.path(keyFile), settings.text(password), certified), chain);
        }

        boolean suitsNative() {
            return key.getAlgorithm().equals("RSA") || key.getAlgorithm().equals("EC");
        }
    }

    /** @throws IOException naming the setting or the file that is wrong */
    static TlsContexts read(Configuration settings) throws IOException {
        Certified own =
                Certified.read(settings, Settings.TLS_CERT_FILE, Settings.TLS_KEY_FILE, Settings.TLS_KEY_FILE_PASS);
        Certified asClient = settings.differs(Settings.TLS_CLIENT_CERT_FILE)
                ? Certified.read(settings, Settings.TLS_CLIENT_CERT_FILE, Settings.TLS_CLIENT_KEY_FILE,
                        Settings.TLS_CLIENT_KEY_FILE_PASS)
                : own;
        ClientAuth ofClients = switch (settings.text(Settings.TLS_AUTH_CLIENTS)) {
            case "no" -> ClientAuth.NONE;
            case "optional" -> ClientAuth.OPTIONAL;
            default -> ClientAuth.REQUIRE;
        };
        List<X509Certificate> trusted = authorities(settings, ofClients);
        try {
            List<String> protocols = Ciphers.protocols(settings.text(Settings.TLS_PROTOCOLS));
            List<String> suites = new ArrayList<>(Ciphers.ofTls13(settings.text(Settings.TLS_CIPHERSUITES)));
            suites.addAll(Ciphers.ofTls12(settings.text(Settings.TLS_CIPHERS)));
            // BoringSSL cannot leave out a suite of TLS 1.3.
            boolean suitsNative = suites.containsAll(Ciphers.OF_TLS_13) && own.suitsNative() && asClient.suitsNative();
            SslProvider provider = suitsNative && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
            SslContextBuilder accepting = SslContextBuilder.forServer(own.key, own.chain);
            SslContextBuilder connecting = SslContextBuilder.forClient()
                    .keyManager(asClient.key, asClient.chain)
                    .endpointIdentificationAlgorithm(null);
            for (SslContextBuilder builder : List.of(accepting, connecting)) {
                // Never the authorities of the system, which would be the default.
                builder.sslProvider(provider).protocols(protocols).ciphers(suites)
                        .trustManager(trusted.isEmpty() ? own.chain : trusted);
            }
            return new TlsContexts(
                    accepting.clientAuth(ofClients).build(),
                    accepting.clientAuth(ClientAuth.REQUIRE).build(),
                    connecting.build(),
                    settings.isYes(Settings.TLS_PREFER_SERVER_CIPHERS),
                    provider,
                    own.chain.getFirst(),
                    own.key);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static List<X509Certificate> authorities(Configuration settings, ClientAuth ofClients) throws IOException {
        List<X509Certificate> trusted = new ArrayList<>();
        for (Setting place : List.of(Settings.TLS_CA_CERT_FILE, Settings.TLS_CA_CERT_DIR)) {
            if (settings.differs(place)) {
                trusted.addAll(PemFiles.certificates(settings.path(place)));
            }
        }
        if (trusted.isEmpty() && (ofClients != ClientAuth.NONE || Tls.isBetweenNodes(settings))) {
            throw new IOException("tls-auth-clients and tls-cluster need tls-ca-cert-file or tls-ca-cert-dir");
        }
        return trusted;
    }
}
