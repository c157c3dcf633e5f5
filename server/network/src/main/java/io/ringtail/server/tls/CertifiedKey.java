package io.ringtail.server.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A private key with its certificate and the authorities above that, in the order in which TLS sends them. Immutable.
 *
 * <p>As a key manager it shows the certificate whichever authorities the other side names, as OpenSSL does. The JDK's
 * manager would show none, and the other side could not say what is wrong with it.
 */
public final class CertifiedKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "key";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    private CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = List.copyOf(chain);
    }

    /**
     * Reads the files. The certificates may be in any order; those that are not above the key's are left out.
     *
     * @param passwordSource names the setting or the option that gives the password
     * @throws IOException naming the file and what is wrong with it
     */
    public static CertifiedKey read(Path chainFile, Path keyFile, String password, String passwordSource)
            throws IOException {
        PrivateKey key = PemFiles.key(keyFile, password, passwordSource);
        List<X509Certificate> unused = new ArrayList<>(
                PemFiles.certificates(chainFile).stream().distinct().toList());
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = take(unused, each -> isPair(key, each.getPublicKey()));
        while (next.isPresent()) {
            chain.add(next.get());
            next = take(
                    unused,
                    each -> each.getSubjectX500Principal()
                            .equals(chain.getLast().getIssuerX500Principal()));
        }
        if (chain.isEmpty()) {
            throw new IOException("the " + key.getAlgorithm() + " key in " + keyFile
                    + " does not fit the certificate in " + chainFile + ", which is for another "
                    + unused.getFirst().getPublicKey().getAlgorithm() + " key");
        }
        return new CertifiedKey(key, chain);
    }

    private static Optional<X509Certificate> take(List<X509Certificate> from, Predicate<X509Certificate> isWanted) {
        Optional<X509Certificate> found = from.stream().filter(isWanted).findFirst();
        found.ifPresent(from::remove);
        return found;
    }

    private static boolean isPair(PrivateKey key, PublicKey certified) {
        if (key instanceof RSAKey own) {
            return certified instanceof RSAKey other && own.getModulus().equals(other.getModulus());
        }
        try {
            Signature signature =
                    Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm());
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // The certificate is for another algorithm or curve.
            return false;
        }
    }

    PrivateKey key() {
        return key;
    }

    List<X509Certificate> chain() {
        return chain;
    }

    private @Nullable String aliasFor(String... keyTypes) {
        return List.of(keyTypes).contains(chain.getFirst().getPublicKey().getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasFor(keyType);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyType);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return aliasFor(keyType) == null ? null : new String[] {ALIAS};
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
