package io.ringtail.server.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringtail.server.data.Warmth.Times;
import org.junit.jupiter.api.Test;

class WarmthTest {
    private static final int NEVER = -1;

    private Times now = new Times(0, 0, 0);
    private final Warmth warmth = new Warmth(now);

    /** Lets seconds pass with so many milliseconds of work in each, and returns after how many the JVM was warm. */
    private int secondsUntilWarm(int seconds, int workMillis, int compilingMillis) {
        for (int second = 1; second <= seconds; second++) {
            now = new Times(
                    now.elapsedMillis() + 1000,
                    now.processorMillis() + workMillis,
                    now.compilingMillis() + compilingMillis);
            if (warmth.isWarmAt(now)) {
                return second;
            }
        }
        return NEVER;
    }

    @Test
    void aBusyNodeIsWarmHalfAMinuteAfterItsCompilersHaveComeToRest() {
        assertEquals(NEVER, secondsUntilWarm(30, 1000, 400));
        assertEquals(30, secondsUntilWarm(60, 1000, 50));
    }

    @Test
    void aCalmLoadingOfDataDoesNotCountForTheWorkThatFollows() {
        assertEquals(NEVER, secondsUntilWarm(24, 1000, 50));
        assertEquals(NEVER, secondsUntilWarm(6, 1000, 400));
        assertEquals(30, secondsUntilWarm(60, 1000, 50));
    }

    @Test
    void anIdleNodeIsNeverWarm() {
        assertEquals(NEVER, secondsUntilWarm(3600, 20, 0));
    }

    @Test
    void aLightLoadWarmsANodeToo() {
        assertEquals(300, secondsUntilWarm(3600, 100, 10));
    }

    @Test
    void thisJvmTellsItsTimes() {
        Times times = Times.now();
        assertTrue(times.processorMillis() > 0 && times.compilingMillis() > 0, times.toString());
    }
}
