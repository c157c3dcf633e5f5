package io.ringtail.server.tls;

import io.ringtail.server.config.FileFailure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads certificates and private keys as OpenSSL writes them. Java and Netty read keys in PKCS #8 only, so the older
 * forms of RSA and EC keys are wrapped in that. Every error names its file. Stateless; waits for the disk.
 */
public final class PemFiles {
    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private PemFiles() {}

    private static Matcher blocks(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it has more than " + BYTES_MAX + " bytes");
            }
            return BLOCK.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new IOException("cannot read " + path + ": " + FileFailure.reason(e), e);
        }
    }

    /** The certificates of a file, or of all files of a directory; at least one. */
    public static List<X509Certificate> certificates(Path path) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try (Stream<Path> files =
                Files.isDirectory(path) ? Files.list(path).filter(Files::isRegularFile) : Stream.of(path)) {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Path file : files.toList()) {
                for (Matcher block = blocks(file); block.find(); ) {
                    if (block.group(1).endsWith("CERTIFICATE")) {
                        byte[] bytes = Base64.getMimeDecoder().decode(block.group(2));
                        found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes)));
                    }
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(path + " has a damaged certificate: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(path + " has no certificate in PEM form");
        }
        return found;
    }

    /** The key of a file, which has to belong to a certificate's public key. */
    public static PrivateKey key(Path path, String password, PublicKey certified) throws IOException {
        for (Matcher block = blocks(path); block.find(); ) {
            if (!block.group(1).endsWith("PRIVATE KEY")) {
                continue;
            }
            try {
                byte[] bytes = Base64.getMimeDecoder().decode(block.group(2));
                PKCS8EncodedKeySpec encoded = switch (block.group(1)) {
                    case "PRIVATE KEY" -> new PKCS8EncodedKeySpec(bytes);
                    case "ENCRYPTED PRIVATE KEY" -> decrypted(bytes, password);
                    default -> new PKCS8EncodedKeySpec(
                            element(SEQUENCE, VERSION_0, algorithmOf(certified), element(OCTET_STRING, bytes)));
                };
                PrivateKey key = KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(encoded);
                checkPair(key, certified);
                return key;
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new IOException("the key in " + path + " does not fit the certificate: " + e.getMessage(), e);
            } catch (IOException e) {
                throw new IOException("the key in " + path + " cannot be decrypted: the password is wrong,"
                        + " or the cipher is not AES", e);
            }
        }
        throw new IOException(path + " has no private key in PEM form; convert an encrypted key with a Proc-Type line"
                + " by 'openssl pkcs8 -topk8'");
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] bytes, String password) throws IOException {
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
        try {
            return info.getKeySpec(SecretKeyFactory.getInstance(info.getAlgName())
                    .generateSecret(new PBEKeySpec(password.toCharArray())));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static void checkPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(switch (key.getAlgorithm()) {
            case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        });
        signature.initSign(key);
        signature.update(VERSION_0);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(VERSION_0);
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("it belongs to another one");
        }
    }

    /** A public key is a DER sequence whose first, short element names the algorithm and the curve. */
    private static byte[] algorithmOf(PublicKey key) {
        byte[] bytes = key.getEncoded();
        int at = 2 + (bytes[1] < 0 ? bytes[1] & 0x7F : 0);
        return Arrays.copyOfRange(bytes, at, at + 2 + bytes[at + 1]);
    }

    /** A DER element with these contents. */
    static byte[] element(int tag, byte[]... parts) {
        int size = Stream.of(parts).mapToInt(part -> part.length).sum();
        int sizeBytes = Math.max(1, Integer.BYTES - Integer.numberOfLeadingZeros(size) / 8);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (size >= 0x80) {
            out.write(0x80 | sizeBytes);
        }
        for (int i = sizeBytes - 1; i >= 0; i--) {
            out.write(size >> (8 * i));
        }
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
