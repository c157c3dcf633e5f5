package io.ringtail.cluster.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each row has the keys of a job, its traits and its route. The name of a key tells where the key is. */
class RouterTest {

    /** Keys are strict, have a replica here and are led by member 7, unless a word in their name says otherwise. */
    private record ByName(boolean isClearingLed) implements Places {
        private static boolean is(Key key, String word) {
            return new String(key.userKey(), UTF_8).contains(word);
        }

        @Override
        public boolean isLed(Key key, boolean writes) {
            return !is(key, "sloppy") && !keepsSiblings(key) && (writes || !is(key, "readsOne"));
        }

        @Override
        public boolean shareLock(Key one, Key other) {
            return one.slot() == other.slot() && is(one, "otherShard") == is(other, "otherShard");
        }

        @Override
        public boolean shareSoleLeader(Key one, Key other) {
            return is(one, "sole") && is(other, "sole");
        }

        @Override
        public boolean isReplicaOf(Key key) {
            return !is(key, "far");
        }

        @Override
        public long reader(Key key) {
            return leader(key);
        }

        @Override
        public boolean keepsSiblings(Key key) {
            return is(key, "siblings");
        }

        @Override
        public long leader(Key key) {
            return is(key, "leaderless") ? NOBODY : is(key, "mine") ? SELF : 7;
        }

        /** Member 8 stands in for the replicas, of which member 9 is the first. */
        @Override
        public long primary(Key key, boolean needsReplica) {
            return needsReplica ? 9 : 8;
        }

        @Override
        public Admission admission(Key key, boolean needsReplica) {
            return is(key, "Gone") ? Admission.HAND_BACK : is(key, "Come") ? Admission.BORROW : Admission.RUN;
        }
    }

    private static List<String> words(@Nullable String text) {
        return text == null ? List.of() : Arrays.asList(text.split(" +", -1));
    }

    private static String route(@Nullable String names, Set<Trait> traits, boolean isClearingLed) {
        return route(names, 0, traits, isClearingLed);
    }

    private static String route(@Nullable String names, int queueKeyIndex, Set<Trait> traits, boolean isClearingLed) {
        List<Key> keys = words(names).stream()
                .map(name -> new Key().set(0, name.getBytes(UTF_8)))
                .toList();
        return switch (Router.route(keys, queueKeyIndex, traits, new ByName(isClearingLed))) {
            case Route.QuorumRead _ -> "quorum read";
            case Route.InParts _ -> "in parts";
            case Route.NoLeader _ -> "no leader";
            case Route.UnderLocks(boolean isLed) -> isLed ? "locks of leaders" : "locks of primaries";
            case Route.AtOwner(long memberId, int keyIndex, int slot, boolean isLed) -> {
                assertThat(slot).isEqualTo(keys.get(keyIndex).slot());
                String member = memberId == Places.SELF ? "here" : "at " + memberId;
                yield (isLed ? "led " : "unled ") + member + " by key " + keyIndex;
            }
        };
    }

    private static Set<Trait> excludingWriters(@Nullable String more) {
        Set<Trait> traits = EnumSet.of(Trait.EXCLUDES_WRITERS);
        words(more).forEach(word -> traits.add(Trait.valueOf(word)));
        return traits;
    }

    @ParameterizedTest
    @CsvSource({"a", "a b", "leaderless", "sloppy", "siblings"})
    void aReadThatLetsWritersInNeedsNoOwner(String keys) {
        assertThat(route(keys, EnumSet.of(Trait.READ), true)).isEqualTo("quorum read");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a                    |                    | led at 7 by key 0
        mine                 |                    | led here by key 0
        leaderless           |                    | no leader
        a                    | KEYWISE            | led at 7 by key 0
        a                    | READ               | led at 7 by key 0
        a                    | QUEUED             | led at 7 by key 0
        a                    | NEEDS_PARTS        | led at 7 by key 0
        a                    | STAYS              | locks of leaders
        a                    | BLIND              | led here by key 0
        far b                | BLIND CONTENDED    | led here by key 0
        a b                  | BLIND QUEUED       | locks of leaders
        readsOne             |                    | led at 7 by key 0
        {t}a {t}b            | TRANSACTION        | led at 7 by key 0
        {t}a {t}otherShard   |                    | led here by key 0
        a b                  |                    | led here by key 0
        sloppy b             |                    | led here by key 0
        a b                  | CONTENDED          | led at 7 by key 0
        far b                |                    | led at 7 by key 0
        leaderless b         | CONTENDED          | no leader
        a b                  | QUEUED             | locks of leaders
        a b                  | QUEUED CONTENDED   | locks of leaders
        sole1 sole2          |                    | led at 7 by key 0
        sole1 sole2          | BLIND              | led at 7 by key 0
        mine-sole1 sole2     | QUEUED             | led here by key 0
        sole1 sole2          | STAYS              | locks of leaders
        sole1 sole2 c        | QUEUED             | locks of leaders
                             | CLEARS             | locks of leaders
        sloppy               | CLEARS TRANSACTION | locks of leaders
        """)
    void aJobWithAStrictKeyIsLed(@Nullable String keys, @Nullable String traits, String route) {
        assertThat(route(keys, excludingWriters(traits), true)).isEqualTo(route);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        far b        |           | led here by key 1
        mine b       | CONTENDED | led at 7 by key 1
        a far        |           | led at 7 by key 1
        a leaderless | CONTENDED | no leader
        a b          | QUEUED    | locks of leaders
        """)
    void aLedJobGoesByItsQueueKey(String keys, @Nullable String traits, String route) {
        assertThat(route(keys, 1, excludingWriters(traits), true)).isEqualTo(route);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sloppy                  |                           | unled at 8 by key 0
        sloppy                  | NEEDS_REPLICA             | unled at 9 by key 0
        sloppy                  | QUEUED                    | unled here by key 0
        sloppyGone              | QUEUED                    | no leader
        sloppyCome              | QUEUED                    | locks of primaries
        sloppy                  | NEEDS_PARTS               | in parts
        readsOne                | READ                      | unled at 8 by key 0
        sloppy1 sloppy2         | KEYWISE                   | quorum read
        sloppy                  | KEYWISE NEEDS_LOCKS       | unled at 8 by key 0
        sloppy                  | KEYWISE NEEDS_REPLICA     | unled at 9 by key 0
        siblings                | KEYWISE                   | unled at 8 by key 0
        {t}sloppy {t}siblings   |                           | unled at 8 by key 1
        sloppy1 sloppy2         |                           | in parts
        sloppy1 sloppy2         | LAST_KEY                  | unled at 8 by key 1
        sloppy1 sloppy2         | FIRST_KEY                 | unled at 8 by key 0
        sloppy siblings         | FIRST_KEY                 | in parts
        sloppy siblings         | FIRST_KEY KEYWISE         | unled at 8 by key 0
        sloppy1 sloppy2         | SCRIPT                    | unled at 8 by key 0
        sloppy1 sloppy2         | SCRIPT QUEUED             | locks of primaries
        {t}sloppy1 {t}sloppy2   | SCRIPT QUEUED             | unled here by key 0
        sloppy                  | UNDECLARED_KEYS QUEUED    | locks of primaries
                                | SCRIPT                    | quorum read
                                | CLEARS                    | quorum read
        sloppy                  | CLEARS TRANSACTION        | in parts
        sloppy                  | CLEARS TRANSACTION QUEUED | unled here by key 0
        """)
    void anyOtherJobGoesToAPrimaryIfItNeedsALock(@Nullable String keys, @Nullable String traits, String route) {
        assertThat(route(keys, excludingWriters(traits), false)).isEqualTo(route);
    }
}
