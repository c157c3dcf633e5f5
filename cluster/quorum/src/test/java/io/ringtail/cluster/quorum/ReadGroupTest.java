package io.ringtail.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadGroupTest {

    /** Each array has the tokens that one command reads. */
    private static ReadGroup of(long[]... commands) {
        ReadGroup group = new ReadGroup();
        for (int reply = 0; reply < commands.length; reply++) {
            for (long token : commands[reply]) {
                group.add(reply, token, 1);
            }
        }
        return group;
    }

    @Test
    void aCommandThatIsRepeatedForOneKeyTakesLaterReadsOfItsOtherKeysAlong() {
        ReadGroup earlier = of(new long[] {1}, new long[] {1, 2}, new long[] {1}, new long[] {3, 1}, new long[] {4});
        ReadGroup later = of(new long[] {5}, new long[] {5, 3}, new long[] {4}, new long[] {5});
        earlier.doubted(2);

        earlier.doubtAlso(earlier);
        later.doubtAlso(earlier);

        assertThat(earlier.doubtfulReplies()).hasToString("{1, 2, 3}");
        assertThat(later.doubtfulReplies()).hasToString("{1, 3}");
    }
}
