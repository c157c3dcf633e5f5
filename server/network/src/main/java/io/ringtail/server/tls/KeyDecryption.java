package io.ringtail.server.tls;

import io.ringtail.server.config.ByteText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.spec.InvalidKeySpecException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys as OpenSSL encrypts them: PKCS #8 with the schemes of RFC 8018 and PKCS #12, and the
 * traditional form with a {@code DEK-Info} line. The JDK lacks PBES2 with 3DES, which {@code openssl req} writes, and
 * passwords that are not UTF-8. Pure.
 *
 * <p>A wrong password is a {@link BadPaddingException}, or now and then gives bytes that are no key. A scheme that is
 * not supported is a {@link NoSuchAlgorithmException} that names it.
 */
final class KeyDecryption {
    private static final String PBES2 = "1.2.840.113549.1.5.13";
    private static final String PBKDF2 = "1.2.840.113549.1.5.12";
    private static final String SCRYPT = "1.3.6.1.4.1.11591.4.11";
    private static final int ITERATIONS_MAX = 10_000_000;
    private static final int TRADITIONAL_SALT_SIZE = 8;

    private static final Map<String, String> HMACS = Map.of(
            "1.2.840.113549.2.7", "HmacSHA1",
            "1.2.840.113549.2.8", "HmacSHA224",
            "1.2.840.113549.2.9", "HmacSHA256",
            "1.2.840.113549.2.10", "HmacSHA384",
            "1.2.840.113549.2.11", "HmacSHA512",
            "1.2.840.113549.2.12", "HmacSHA512/224",
            "1.2.840.113549.2.13", "HmacSHA512/256");

    /** @param name in OpenSSL */
    private record Cbc(String name, String identifier, String algorithm, int keySize) {
        byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keySize, algorithm), new IvParameterSpec(iv));
            return cipher.doFinal(encrypted);
        }
    }

    private static final List<Cbc> CIPHERS = List.of(
            new Cbc("AES-128-CBC", "2.16.840.1.101.3.4.1.2", "AES", 16),
            new Cbc("AES-192-CBC", "2.16.840.1.101.3.4.1.22", "AES", 24),
            new Cbc("AES-256-CBC", "2.16.840.1.101.3.4.1.42", "AES", 32),
            new Cbc("DES-EDE3-CBC", "1.2.840.113549.3.7", "DESede", 24),
            new Cbc("DES-CBC", "1.3.14.3.2.7", "DES", 8));

    private KeyDecryption() {}

    /** The contents of an {@code ENCRYPTED PRIVATE KEY}. */
    static byte[] ofPkcs8(byte[] bytes, String password) throws GeneralSecurityException {
        Der scheme = Der.of(bytes).child(0);
        if (!scheme.child(0).identifier().equals(PBES2)) {
            return ofOlderScheme(bytes, scheme.child(0).identifier(), password);
        }
        Der derivation = scheme.child(1).child(0);
        Der encryption = scheme.child(1).child(1);
        String function = derivation.child(0).identifier();
        if (!function.equals(PBKDF2)) {
            throw new NoSuchAlgorithmException(function.equals(SCRYPT) ? "scrypt" : "the key derivation " + function);
        }
        String identifier = encryption.child(0).identifier();
        Cbc cipher = cipher(each -> each.identifier.equals(identifier), identifier);
        byte[] key = pbkdf2(derivation.child(1), ByteText.bytes(password), cipher.keySize);
        return cipher.decrypt(
                key, encryption.child(1).octets(), Der.of(bytes).child(1).octets());
    }

    private static byte[] ofOlderScheme(byte[] bytes, String identifier, String password)
            throws GeneralSecurityException {
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
            SecretKeyFactory keys = SecretKeyFactory.getInstance(info.getAlgName());
            return info.getKeySpec(keys.generateSecret(new PBEKeySpec(password.toCharArray())))
                    .getEncoded();
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new NoSuchAlgorithmException("the scheme " + identifier, e);
        } catch (InvalidKeySpecException | InvalidKeyException e) {
            throw new BadPaddingException(e.getMessage());
        }
    }

    /** The key is derived as OpenSSL's {@code EVP_BytesToKey} does it: one round of MD5 for each 16 bytes. */
    static byte[] ofTraditional(byte[] bytes, String cipherName, String ivDigits, String password)
            throws GeneralSecurityException {
        Cbc cipher = cipher(each -> each.name.equalsIgnoreCase(cipherName), cipherName);
        byte[] iv = HexFormat.of().parseHex(ivDigits);
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        byte[] block = {};
        while (key.size() < cipher.keySize) {
            md5.update(block);
            md5.update(ByteText.bytes(password));
            block = md5.digest(Arrays.copyOf(iv, TRADITIONAL_SALT_SIZE));
            key.writeBytes(block);
        }
        return cipher.decrypt(key.toByteArray(), iv, bytes);
    }

    private static Cbc cipher(Predicate<Cbc> isMeant, String name) throws NoSuchAlgorithmException {
        return CIPHERS.stream()
                .filter(isMeant)
                .findFirst()
                .orElseThrow(() -> new NoSuchAlgorithmException("the cipher " + name));
    }

    /** @param parameters salt, iterations, and perhaps the size of the key and the HMAC */
    private static byte[] pbkdf2(Der parameters, byte[] password, int keySize) throws GeneralSecurityException {
        int iterations = parameters.child(1).integer();
        if (iterations < 1 || iterations > ITERATIONS_MAX) {
            throw new NoSuchAlgorithmException(iterations + " iterations of PBKDF2");
        }
        Der last = parameters.children().getLast();
        String hmac = last.is(Der.SEQUENCE) ? HMACS.get(last.child(0).identifier()) : "HmacSHA1";
        if (hmac == null) {
            throw new NoSuchAlgorithmException("the HMAC " + last.child(0).identifier());
        }
        Mac mac = Mac.getInstance(hmac);
        // Java refuses an empty key, and HMAC pads keys with zeros anyway.
        mac.init(new SecretKeySpec(password.length == 0 ? new byte[1] : password, hmac));
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        for (byte number = 1; key.size() < keySize; number++) {
            mac.update(parameters.child(0).octets());
            byte[] round = mac.doFinal(new byte[] {0, 0, 0, number});
            byte[] block = round.clone();
            for (int i = 1; i < iterations; i++) {
                round = mac.doFinal(round);
                for (int at = 0; at < block.length; at++) {
                    block[at] ^= round[at];
                }
            }
            key.writeBytes(block);
        }
        return key.toByteArray();
    }
}
