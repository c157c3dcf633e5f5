package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A header whose elements are packed shows and becomes the same as one whose elements are decoded. Replicas go through
 * seeded histories, and each step is made both ways.
 */
class PackedHeaderPropertyTest {
    private static final int HISTORIES = Integer.getInteger("histories", 50);
    private static final int STEPS = 120;

    private final Random random = new Random(0);
    /** Reused, as the records of a session are. */
    private final Record packed = new Record();

    private final Record copy = new Record();
    private long nowMillis;
    private long hlc;
    private int names;
    private int spliced;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void packedAndDecodedHeadersAgree(int actors) {
        for (int seed = 0; seed < HISTORIES; seed++) {
            random.setSeed(31L * seed + actors);
            nowMillis = 1000;
            hlc = 0;
            // From 64 elements on, their count takes two bytes.
            names = seed % 5 == 0 ? 100 : 8;
            byte[][] replicas = new byte[actors][];
            Arrays.fill(replicas, bytes(new Record()));
            for (int step = 0; step < STEPS; step++) {
                int actor = random.nextInt(actors);
                String where = "seed " + seed + ", step " + step;
                replicas[actor] = step(actor, replicas, seed % 3 == 0, where);
            }
        }
        assertThat(spliced).as("changes that left the header packed").isGreaterThan(HISTORIES * STEPS / 10);
    }

    @Test
    void aRemovalAndAnExpiryLeaveAHeaderPacked() {
        ElementChanges changes = new ElementChanges().begin(CollectionType.SET);
        for (int i = 2; i < 5; i++) {
            changes.put(name(i), 0, name(i).length, name(0), 0, 0, 0, false);
        }
        byte[] source = bytes(new Record().changeElements(1, 0, changes, new Context(), true, 0));
        packed.wrapOwn(source, 0, source.length);

        changes.begin(CollectionType.SET).remove(name(3), 0, name(3).length);
        packed.changeElements(2, 0, changes, new Context().of(packed), false, 0).expire(3, 0, 1000, 0);

        assertThat(packed.isPacked()).isTrue();
        assertThat(packed.expireAtMillis()).isEqualTo(1000);
        assertThat(new ShownElements().of(packed, 0).count()).isEqualTo(2);
    }

    @Test
    void fieldsThatExpireOrAreCountedStayPackedAtLeaderAndFollower() {
        byte[] seven = {'7'};
        ElementChanges changes = new ElementChanges().begin(CollectionType.HASH);
        changes.put(name(2), 0, 2, seven, 0, 1, 500, false);
        packed.copyOf(new Record().changeElements(2, 0, changes, new Context(), true, 0));
        for (int time = 3; time <= 4; time++) {
            changes.begin(CollectionType.HASH).add(name(2), 0, 2, 5, true);
            packed.changeElements(time, 0, changes, new Context().of(packed), false, 0);
        }
        copy.wrapToStore(bytes(packed), 0, packed.size(), false);

        ShownElements field = new ShownElements().of(copy, 499);
        assertThat(copy.isLive(499) && field.next()).isTrue();
        assertThat(text(field)).isEqualTo("f2=3137 until 500");
        assertThat(List.of(packed.isPacked(), copy.isPacked())).containsOnly(true);
        assertThat(copy.isLive(500)).isFalse();
    }

    private byte[] step(int actor, byte[][] replicas, boolean staysPlain, String where) {
        byte[] before = replicas[actor];
        byte[] source = before.clone();
        Record decoded = decoded(before);
        packed.wrapOwn(source, 0, source.length);
        for (int changes = random.nextInt(8) == 0 ? 2 : 1; changes > 0; changes--) {
            nowMillis += random.nextInt(3);
            hlc = Math.max(hlc + 1, nowMillis + (random.nextInt(30) == 0 ? 40 : 0) << 16);
            byte[] other = replicas[random.nextInt(replicas.length)];
            Consumer<Record> change = staysPlain && random.nextInt(8) > 0
                    ? changeOfElements(actor, decoded, decoded, true)
                    : anyChange(actor, decoded, other, staysPlain);
            change.accept(decoded);
            change.accept(packed);
            assertThat(bytes(packed)).as(where).isEqualTo(bytes(decoded));
            spliced += packed.isCausal() && packed.causal().isPacked() && packed.encoded() != source ? 1 : 0;
        }
        assertThat(source).as(where).isEqualTo(before);
        long moment = nowMillis + random.nextInt(30);
        List<Object> expected = shown(decoded, moment);
        assertThat(shown(copy.copyOf(packed), moment)).as(where).isEqualTo(expected);
        assertThat(shown(packed, moment)).as(where).isEqualTo(expected);
        checkDamaged(bytes(decoded), where);
        return bytes(decoded);
    }

    /** A follower checks a header without decoding it, and has to refuse what the decoder refuses. */
    private void checkDamaged(byte[] sound, String where) {
        for (int i = 0; i < 4; i++) {
            byte[] damaged = sound.clone();
            int at = random.nextInt(damaged.length);
            damaged[at] = (byte) (i == 0 ? 0 : damaged[at] ^ (1 << random.nextInt(8)));
            boolean isRefused = catchIllegalArgumentException(() -> decoded(damaged)) != null;
            assertThat(catchIllegalArgumentException(() -> copy.wrapToStore(damaged, 0, damaged.length, false)) != null)
                    .as(where)
                    .isEqualTo(isRefused);
        }
    }

    private Consumer<Record> anyChange(int actor, Record held, byte[] other, boolean mergesOnly) {
        long endMillis = random.nextBoolean() ? 0 : nowMillis + 1 + random.nextInt(40);
        long floorHlc = (nowMillis - random.nextInt(100) << 16) - random.nextInt(2);
        return switch (mergesOnly ? 0 : random.nextInt(40)) {
            case 0, 1, 2, 3 ->
                record ->
                        record.merge(record == packed ? new Record().wrapOwn(other, 0, other.length) : decoded(other));
            case 4 -> record -> record.addTombstone(hlc, actor, null);
            case 5 -> record -> record.merge(new Record().setTombstone(hlc, actor));
            case 6, 7 -> record -> record.expire(hlc, actor, endMillis, nowMillis);
            case 8, 9 -> record -> record.forgetThrough(floorHlc);
            case 10 -> Record::endCollection;
            case 11 -> record -> record.prune(1);
            case 12 -> held.isCausal() && held.maxActor() == actor ? record -> record.reversion(hlc) : Record::detach;
            case 13 -> changeOfElements(actor, held, decoded(other), true);
            default -> changeOfElements(actor, held, held, random.nextInt(3) == 0);
        };
    }

    /** @param read what the writer has seen */
    private Consumer<Record> changeOfElements(int actor, Record held, Record read, boolean staysPlain) {
        CollectionType type = !staysPlain && random.nextInt(20) == 0 ? CollectionType.SET : CollectionType.HASH;
        boolean begins = !held.isLive(nowMillis) || held.collectionType() != type;
        ElementChanges changes = new ElementChanges().begin(type);
        int count = random.nextBoolean() ? 1 : 1 + random.nextInt(Math.min(10, names));
        random.ints(0, names).distinct().limit(count).forEach(number -> {
            byte[] name = name(number);
            byte[] value = new byte[1 + (random.nextInt(20) == 0 ? 120 : 0) + random.nextInt(12)];
            random.nextBytes(value);
            if (random.nextBoolean()) {
                Arrays.fill(value, (byte) ('1' + random.nextInt(9)));
            }
            boolean isThere = !begins && new ShownElements().of(held, nowMillis).find(name, 0, name.length);
            // Removals leave the elements plain, as puts do.
            int kind = !staysPlain ? random.nextInt(8) : isThere && random.nextInt(5) == 0 ? 7 : -1;
            if (kind > 5 && isThere) {
                changes.remove(name, 0, name.length);
            } else if (kind == 0 || kind > 3) {
                changes.add(name, 0, name.length, 5, isThere);
            } else {
                changes.put(
                        name,
                        0,
                        name.length,
                        value,
                        1,
                        value.length - 1,
                        kind == 1 || kind == 2 ? nowMillis + 1 + random.nextInt(60) : 0,
                        isThere);
            }
        });
        Context seen = new Context().of(read);
        return record -> record.changeElements(hlc, actor, changes, seen, begins, nowMillis);
    }

    private static byte[] name(int number) {
        return (number == 0 ? "" : number == 1 ? "n".repeat(130) : "f" + number).getBytes(StandardCharsets.US_ASCII);
    }

    /** All that readers and table writers ask of a record. */
    private List<Object> shown(Record record, long moment) {
        List<Object> shown = new ArrayList<>(List.of(
                record.isLive(moment), record.hasEnds(), record.isSurelyFilled(), record.hasElementsOutside(),
                record.minHlc(), record.maxHlc(), record.lastEndMillis(), record.expireAtMillis(), record.size()));
        if (!record.showsCollection()) {
            return shown;
        }
        ShownElements elements = new ShownElements().of(record, moment);
        shown.add(List.of(record.hlc(), record.actor(), record.valueSize(), record.causal().context().toString()));
        shown.add(List.of(record.causal().elementCount(), record.causal().tellsOfElements(), elements.outside()));
        List<String> found = new ArrayList<>();
        for (int i = 0; i < names; i++) {
            if (elements.find(name(i), 0, name(i).length)) {
                found.add(text(elements));
                shown.add(elements.hasRoomToCount(name(i), 0, name(i).length, 0, Long.MAX_VALUE - 7));
            }
        }
        assertThat(elements.of(record, moment).count()).isEqualTo(found.size());
        List<String> walked = new ArrayList<>();
        while (elements.next()) {
            walked.add(text(elements));
        }
        assertThat(walked).containsExactlyInAnyOrderElementsOf(found);
        shown.add(walked);
        shown.add(elements.of(record, moment).nextEndMillis());
        return shown;
    }

    private static String text(ShownElements at) {
        return new String(at.nameArray(), at.nameOffset(), at.nameSize(), StandardCharsets.US_ASCII)
                + "=" + HexFormat.of().formatHex(at.valueArray(), at.valueOffset(), at.valueOffset() + at.valueSize())
                + " until " + at.endMillis();
    }

    private static Record decoded(byte[] bytes) {
        return new Record().wrap(bytes, 0, bytes.length);
    }

    private static byte[] bytes(Record record) {
        byte[] bytes = new byte[record.size()];
        assertThat(record.encode(bytes, 0)).isEqualTo(bytes.length);
        return bytes;
    }
}
