package io.ringtail.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class EncryptedBucketTest {
    private static final String KEY = "0123456789abcdef0123456789abcdef";
    private static final byte[] CONTENT = "a secret".getBytes(ISO_8859_1);

    private final MemoryBucket stored = new MemoryBucket();
    private final Bucket bucket = new EncryptedBucket(stored, new BackupKey(KEY));

    /** Another implementation has made this object from the page on the format. */
    @Test
    void theFormatStaysReadable() throws IOException {
        stored.put(
                "name",
                HexFormat.of()
                        .parseHex("52494e475441494c52454e4300000001b4e934ee5f210faf0000000000000000000000007c0ca39f"
                                + "0707070707070707070707070707070707070707070707070707070707070707"
                                + "6975c39bd1e39a367cbc8ed47334f47df4101cfc80e35222"));
        assertThat(bucket.get("name")).hasValue(CONTENT);
    }

    @Test
    void equalContentsGiveDifferentObjectsThatHideThem() throws IOException {
        bucket.put("name", CONTENT);
        byte[] first = stored.objects.get("name");
        bucket.put("name", CONTENT);
        assertThat(stored.objects.get("name")).isNotEqualTo(first);
        assertThat(new String(first, ISO_8859_1)).doesNotContain("secret");
        assertThat(new EncryptedBucket(stored, new BackupKey(KEY + "\n")).get("name"))
                .hasValue(CONTENT);
    }

    @Test
    void everyChangedByteAndEveryCutIsNamedAsAChange() throws IOException {
        bucket.put("name", CONTENT);
        byte[] whole = stored.objects.get("name");
        for (int offset = 0; offset < whole.length; offset++) {
            byte[] changed = whole.clone();
            changed[offset] ^= 2;
            assertChanged("name", changed);
            assertChanged("name", Arrays.copyOf(whole, offset));
        }
        assertChanged("renamed", whole);
    }

    private void assertChanged(String name, byte[] object) throws IOException {
        stored.put(name, object);
        assertThatThrownBy(() -> bucket.get(name)).hasMessageStartingWith("s3://memory/" + name + " has been changed");
    }

    @Test
    void aWrongKeyIsToldFromAChange() throws IOException {
        bucket.put("name", CONTENT);
        assertThatThrownBy(() -> new EncryptedBucket(stored, new BackupKey(KEY + "0")).get("name"))
                .hasMessageStartingWith("s3://memory/name was encrypted with another key");
    }

    @Test
    void aShortKeyIsRefused() {
        assertThatThrownBy(() -> new BackupKey(KEY.substring(1) + "\n")).hasMessageContaining("31 characters");
    }
}
