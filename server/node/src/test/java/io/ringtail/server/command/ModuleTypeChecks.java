package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.dump.Crc64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;

/** What the commands for any type have to do with a value of a type that Redis has as a module. */
public final class ModuleTypeChecks {
    private static final int DAMAGED_PAYLOADS = 200;
    private static final long SEED = 41;

    private ModuleTypeChecks() {}

    /** The same for tests of other packages, through a node of their cluster. */
    public static void check(LocalCluster cluster, String key, CollectionType type, String... uses) throws IOException {
        try (RespSocket client = new RespSocket(cluster.port(0))) {
            check(client, key, type, uses);
        }
    }

    /**
     * Leaves the key as it is.
     *
     * @param uses commands that are run on damaged values that {@code RESTORE} has taken; {@code %s} is their key
     */
    static void check(RespSocket client, String key, CollectionType type, String... uses) throws IOException {
        assertThat(client.ask("TYPE " + key)).isEqualTo(type.title());
        assertThat(client.ask("SCAN 0 COUNT 10000 TYPE " + type.title())).contains('"' + key + '"');
        assertThat(client.ask("OBJECT ENCODING " + key)).isEqualTo("\"raw\"");
        assertThat(client.ask("MEMORY USAGE " + key)).matches(":[1-9]\\d*");
        for (String command : List.of("GET %s", "LLEN %s", "SCARD %s", "SORT %s")) {
            assertThat(client.ask(command.formatted(key))).as(command).startsWith("-WRONGTYPE");
        }

        String digest = client.ask("DEBUG DIGEST-VALUE " + key);
        String quoted = client.ask("DUMP " + key);
        String payload = quoted.substring(1, quoted.length() - 1);
        String copy = key + ":copy";
        String other = key + ":other";
        assertThat(client.ask("COPY " + key + " " + other)).isEqualTo(":1");
        assertThat(client.ask("RENAME " + other + " " + copy)).isEqualTo("OK");
        assertThat(client.ask(List.of("RESTORE", other, "0", payload))).isEqualTo("OK");
        assertThat(client.ask("DEBUG DIGEST-VALUE " + other)).isEqualTo(digest);
        assertThat(client.ask("MOVE " + copy + " 1")).isEqualTo(":1");
        client.ask("SELECT 1");
        assertThat(client.ask("DEBUG DIGEST-VALUE " + copy)).isEqualTo(digest);
        assertThat(client.ask("PEXPIREAT " + copy + " 1")).isEqualTo(":1");
        assertThat(client.ask("TYPE " + copy)).isEqualTo("none");
        client.ask("SELECT 0");

        checkDamaged(client, other, payload, uses);
        assertThat(client.ask("DEL " + other)).isEqualTo(":1");
    }

    private static void checkDamaged(RespSocket client, String key, String payload, String... uses) throws IOException {
        Random random = new Random(SEED);
        for (int i = 0; i < DAMAGED_PAYLOADS; i++) {
            byte[] bytes = payload.getBytes(ISO_8859_1);
            // The parameters of a value stand at its beginning.
            int range = Math.min(bytes.length - 10, random.nextBoolean() ? 80 : Integer.MAX_VALUE);
            bytes[random.nextInt(range)] = (byte) random.nextInt(random.nextBoolean() ? 4 : 256);
            ByteBuffer.wrap(bytes)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(bytes.length - Long.BYTES, Crc64.of(bytes, 0, bytes.length - Long.BYTES));
            String damaged = new String(bytes, ISO_8859_1);
            String reply = client.ask(List.of("RESTORE", key, "0", damaged, "REPLACE"));
            assertThat(reply).as("damage %d of seed %d", i, SEED).doesNotContain("internal error");
            for (String use : reply.equals("OK") ? uses : new String[0]) {
                assertThat(client.ask(use.formatted(key)))
                        .as("%s after damage %d of seed %d", use, i, SEED)
                        .doesNotContain("internal error");
            }
        }
    }
}
