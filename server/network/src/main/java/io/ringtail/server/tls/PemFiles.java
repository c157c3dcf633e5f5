package io.ringtail.server.tls;

import io.ringtail.server.config.FileFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys as OpenSSL writes them. Java and Netty read keys in PKCS #8 only, so the older
 * forms of RSA and EC keys are wrapped in that. Every error names its file. Stateless; waits for the disk.
 */
final class PemFiles {
    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN (?<label>[A-Z0-9 ]+)-----\\s*+"
            + "(?:Proc-Type: *4,ENCRYPTED\\s+DEK-Info: *(?<cipher>[\\w-]+),(?<iv>\\p{XDigit}+))?"
            + "(?<body>[^-]*+)-----END");

    private static final String EC = "1.2.840.10045.2.1";
    private static final Map<String, String> ALGORITHMS = Map.of(
            "1.2.840.113549.1.1.1", "RSA",
            "1.2.840.113549.1.1.10", "RSASSA-PSS",
            EC, "EC",
            "1.3.101.112", "Ed25519",
            "1.3.101.113", "Ed448");
    /** P-256, P-384 and P-521. */
    private static final List<String> CURVES = List.of("1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35");
    private static final String UNSUPPORTED = ", which is not supported; use RSA, RSA-PSS, Ed25519, Ed448,"
            + " or EC with the named curve P-256, P-384 or P-521";

    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_IDENTIFIER = HexFormat.of().parseHex("06072a8648ce3d0201");
    /** The tag of the curve in a key of SEC 1. */
    private static final int CURVE_TAG = 0xA0;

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

    /** The certificates of a file; at least one. */
    static List<X509Certificate> certificates(Path path) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Matcher block = blocks(path); block.find(); ) {
                if (block.group("label").endsWith("CERTIFICATE")) {
                    byte[] bytes = Base64.getMimeDecoder().decode(block.group("body"));
                    found.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes)));
                }
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(path + " has a certificate that cannot be read: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(path + " has no certificate in PEM form");
        }
        return found;
    }

    /**
     * The first key of a file.
     *
     * @param passwordSource names the setting or the option that gives the password
     */
    static PrivateKey key(Path path, String password, String passwordSource) throws IOException {
        Matcher block = blocks(path);
        do {
            if (!block.find()) {
                throw new IOException(path + " has no private key in PEM form");
            }
        } while (!block.group("label").endsWith("PRIVATE KEY"));
        String subject = "the key in " + path;
        String label = block.group("label");
        String cipher = block.group("cipher");
        boolean isEncrypted = cipher != null || label.startsWith("ENCRYPTED");
        try {
            byte[] bytes = Base64.getMimeDecoder().decode(block.group("body"));
            if (cipher != null) {
                bytes = KeyDecryption.ofTraditional(bytes, cipher, block.group("iv"), password);
            } else if (isEncrypted) {
                bytes = KeyDecryption.ofPkcs8(bytes, password);
            }
            return ofPkcs8(asPkcs8(label, bytes, subject), subject);
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(subject + " is encrypted with " + e.getMessage()
                    + ", which is not supported; convert it by 'openssl pkcs8 -topk8 -v2 aes256'", e);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            if (!isEncrypted) {
                throw new IOException(subject + " is damaged: " + e.getMessage(), e);
            }
            throw new IOException(password.isEmpty()
                    ? subject + " is encrypted: give its password by " + passwordSource
                    : subject + " cannot be decrypted: the password of " + passwordSource
                            + " is wrong, or the file is damaged", e);
        }
    }

    private static byte[] asPkcs8(String label, byte[] bytes, String subject) throws IOException {
        byte[] algorithm;
        switch (label) {
            case "PRIVATE KEY", "ENCRYPTED PRIVATE KEY" -> {
                return bytes;
            }
            case "RSA PRIVATE KEY" -> algorithm = RSA_ALGORITHM;
            case "EC PRIVATE KEY" -> {
                Der curve = Der.of(bytes).child(2).inside(CURVE_TAG);
                algorithm = Der.element(Der.SEQUENCE, EC_IDENTIFIER, curve.encoded());
            }
            default -> throw new IOException(subject + " is of the form '" + label + "'" + UNSUPPORTED);
        }
        return Der.element(Der.SEQUENCE, VERSION_0, algorithm, Der.element(Der.OCTET_STRING, bytes));
    }

    private static PrivateKey ofPkcs8(byte[] bytes, String subject) throws GeneralSecurityException, IOException {
        Der algorithm = Der.of(bytes).child(1);
        String identifier = algorithm.child(0).identifier();
        String name = ALGORITHMS.get(identifier);
        if (name == null) {
            throw new IOException(subject + " is for the algorithm " + identifier + UNSUPPORTED);
        }
        if (identifier.equals(EC)
                && (algorithm.child(1).is(Der.SEQUENCE) || !CURVES.contains(algorithm.child(1).identifier()))) {
            throw new IOException(subject + " is on another curve" + UNSUPPORTED);
        }
        return KeyFactory.getInstance(name).generatePrivate(new PKCS8EncodedKeySpec(bytes));
    }
}
