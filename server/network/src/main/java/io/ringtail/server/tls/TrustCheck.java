package io.ringtail.server.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Checks certificates as the JDK does. A refusal says whose certificate it was, and what is wrong. Immutable. */
public final class TrustCheck extends X509ExtendedTrustManager {
    private static final int NAME_CHARACTERS_MAX = 200;

    private interface Check {
        void run() throws CertificateException;
    }

    private final X509ExtendedTrustManager ofJdk;

    private TrustCheck(X509ExtendedTrustManager ofJdk) {
        this.ofJdk = ofJdk;
    }

    /** @param authorities null for those that Java trusts */
    public static TrustCheck of(@Nullable List<X509Certificate> authorities) throws IOException {
        try {
            KeyStore store = null;
            if (authorities != null) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (int i = 0; i < authorities.size(); i++) {
                    store.setCertificateEntry(Integer.toString(i), authorities.get(i));
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return new TrustCheck((X509ExtendedTrustManager) factory.getTrustManagers()[0]);
        } catch (GeneralSecurityException e) {
            throw new IOException("the authorities cannot be used: " + e.getMessage(), e);
        }
    }

    private static void explain(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            // The JDK chooses the alert by the cause.
            throw new CertificateException(
                    "the certificate of "
                            + printable(chain[0].getSubjectX500Principal().getName()) + " is refused: "
                            + reason(chain, e),
                    e.getCause());
        }
    }

    private static String reason(X509Certificate[] chain, CertificateException refusal) {
        Instant now = Instant.now();
        for (X509Certificate each : chain) {
            String which = each.equals(chain[0])
                    ? "it"
                    : "that of " + printable(each.getSubjectX500Principal().getName());
            if (now.isAfter(each.getNotAfter().toInstant())) {
                return which + " has expired at " + each.getNotAfter().toInstant();
            }
            if (now.isBefore(each.getNotBefore().toInstant())) {
                return which + " is not valid before " + each.getNotBefore().toInstant();
            }
        }
        return switch (refusal.getCause()) {
            case CertPathBuilderException _ ->
                "its issuer " + printable(chain[0].getIssuerX500Principal().getName())
                        + " is not a trusted authority, or an intermediate certificate is missing";
            case CertPathValidatorException invalid -> printable(String.valueOf(invalid.getMessage()));
            case null, default -> printable(String.valueOf(refusal.getMessage()));
        };
    }

    /** Whoever connects chooses the names in its certificate. */
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), NAME_CHARACTERS_MAX))
                .replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        explain(chain, () -> ofJdk.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        explain(chain, () -> ofJdk.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        explain(chain, () -> ofJdk.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        explain(chain, () -> ofJdk.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        explain(chain, () -> ofJdk.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        explain(chain, () -> ofJdk.checkServerTrusted(chain, type, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return ofJdk.getAcceptedIssuers();
    }
}
