package io.ringtail.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The operator's secret, from which HKDF-SHA256 (RFC 5869) derives a key of AES-256-GCM for each object. No key is used
 * twice, so the number of objects is not limited by nonces. The secret is not stretched: it has to be random.
 * Immutable.
 */
public final class BackupKey {
    static final int TAG_BYTES = 16;

    private static final int CHARACTERS_MIN = 32;
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;

    private final byte[] secret;
    private final long id;

    /** White space at the ends does not count, so a file with a last newline and a variable give the same key. */
    public BackupKey(String text) {
        String stripped = text.strip();
        int characters = stripped.codePointCount(0, stripped.length());
        if (characters < CHARACTERS_MIN) {
            throw new IllegalArgumentException("the encryption key has " + characters + " characters and needs "
                    + CHARACTERS_MIN + "; make one with: openssl rand -hex 32");
        }
        secret = stripped.getBytes(UTF_8);
        id = ByteBuffer.wrap(derive(new byte[KEY_BYTES], "ringtail backup key id", Long.BYTES))
                .getLong();
    }

    /** Tells keys apart, and is no secret. */
    long id() {
        return id;
    }

    /** @param mode {@link Cipher#ENCRYPT_MODE} or {@link Cipher#DECRYPT_MODE} */
    Cipher cipher(int mode, byte[] salt) throws GeneralSecurityException {
        byte[] derived = derive(salt, "ringtail backup object", KEY_BYTES + NONCE_BYTES);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derived, 0, KEY_BYTES, "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, derived, KEY_BYTES, NONCE_BYTES));
        return cipher;
    }

    private byte[] derive(byte[] salt, String purpose, int size) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(HKDFParameterSpec.ofExtract()
                            .addIKM(secret)
                            .addSalt(salt)
                            .thenExpand(purpose.getBytes(UTF_8), size));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no HKDF-SHA256", e);
        }
    }
}
