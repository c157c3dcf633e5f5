package io.ringtail.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;

/**
 * Encrypts and authenticates the objects of another bucket. The bytes are in {@code docs/formats/backup.md}.
 *
 * <p>An object's name is authenticated too, so no object can stand in for another. The bucket and the prefix are not,
 * so backups can be copied elsewhere. The header has a checksum and the key's id, which tell a wrong key from damage.
 *
 * <p>Safe for concurrent use.
 */
final class EncryptedBucket implements Bucket {
    private static final String TYPE = "RENC";
    private static final int VERSION = 1;
    private static final int SALT_BYTES = 32;
    private static final int CONTENT_OFFSET = FileHeader.SIZE + SALT_BYTES;

    /** The JVM uses the processor's AES instructions only in methods that have been called often. */
    private static final int STEP_BYTES = 4 << 10;

    private static final long WARM_UP_BYTES_MAX = 128 << 20;

    private final Bucket bucket;
    private final BackupKey key;
    private final SecureRandom random = new SecureRandom();
    private final AtomicLong warmUpBytes = new AtomicLong();

    EncryptedBucket(Bucket bucket, BackupKey key) {
        this.bucket = bucket;
        this.key = key;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        byte[] object = Arrays.copyOf(
                FileHeader.encode(TYPE, VERSION, key.id(), 0), CONTENT_OFFSET + content.length + BackupKey.TAG_BYTES);
        System.arraycopy(salt(), 0, object, FileHeader.SIZE, SALT_BYTES);
        try {
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, name, object);
            int end = CONTENT_OFFSET;
            for (int at = 0; at < content.length; at += STEP_BYTES) {
                end += cipher.update(content, at, Math.min(STEP_BYTES, content.length - at), object, end);
            }
            cipher.doFinal(object, end);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt " + name + ": " + e.getMessage(), e);
        }
        bucket.put(name, object);
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        Optional<byte[]> object = bucket.get(name);
        return object.isEmpty() ? object : Optional.of(decrypt(name, object.get()));
    }

    private byte[] decrypt(String name, byte[] object) throws IOException {
        long keyId = header(name, object).storeId();
        if (keyId != key.id()) {
            HexFormat hex = HexFormat.of();
            throw new DamagedObjectException(
                    this,
                    name,
                    "was encrypted with another key: it needs the key with the id " + hex.toHexDigits(keyId)
                            + ", and the given key has the id " + hex.toHexDigits(key.id()));
        }
        if (object.length < CONTENT_OFFSET + BackupKey.TAG_BYTES) {
            throw new DamagedObjectException(this, name, "has been changed: it has only " + object.length + " bytes");
        }
        try {
            warmUp(object.length);
            return cipher(Cipher.DECRYPT_MODE, name, object)
                    .doFinal(object, CONTENT_OFFSET, object.length - CONTENT_OFFSET);
        } catch (AEADBadTagException e) {
            throw new DamagedObjectException(this, name, "has been changed: it fails authentication");
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot decrypt " + name + ": " + e.getMessage(), e);
        }
    }

    /**
     * Decrypting takes one call for a whole object, so the JVM would never compile the cipher, and run it ten times
     * slower. Encrypting zeros in steps runs the same code often. The result is thrown away.
     */
    private void warmUp(int bytes) throws GeneralSecurityException {
        if (warmUpBytes.getAndAdd(bytes) < WARM_UP_BYTES_MAX) {
            Cipher cipher = key.cipher(Cipher.ENCRYPT_MODE, salt());
            byte[] zeros = new byte[STEP_BYTES];
            byte[] unused = new byte[2 * STEP_BYTES];
            for (int at = 0; at < bytes; at += STEP_BYTES) {
                cipher.update(zeros, 0, STEP_BYTES, unused);
            }
        }
    }

    private byte[] salt() {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return salt;
    }

    private FileHeader header(String name, byte[] object) throws DamagedObjectException {
        Path path = Path.of(name);
        try {
            return FileHeader.parse(object, path).require(TYPE, VERSION, path);
        } catch (CorruptionException e) {
            throw new DamagedObjectException(
                    this,
                    name,
                    e.isNewerFormat()
                            ? "was written by a newer version of Ringtail"
                            : "has been changed: its header is damaged at offset " + e.offset());
        }
    }

    private Cipher cipher(int mode, String name, byte[] object) throws GeneralSecurityException {
        Cipher cipher = key.cipher(mode, Arrays.copyOfRange(object, FileHeader.SIZE, CONTENT_OFFSET));
        cipher.updateAAD(object, 0, FileHeader.SIZE);
        cipher.updateAAD(name.getBytes(UTF_8));
        return cipher;
    }

    @Override
    public List<String> listTop() throws IOException {
        return bucket.listTop();
    }

    @Override
    public List<Listed> list(String prefix) throws IOException {
        return bucket.list(prefix);
    }

    @Override
    public void delete(String name) throws IOException {
        bucket.delete(name);
    }

    @Override
    public void close() throws IOException {
        bucket.close();
    }

    @Override
    public String toString() {
        return bucket.toString();
    }
}
