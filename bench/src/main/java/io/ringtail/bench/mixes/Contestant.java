package io.ringtail.bench.mixes;

import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;

/**
 * A system that is measured, and how to start it anew for each trial. Immutable.
 *
 * @param isPeer whether it is another product, and not a version of Ringtail
 */
record Contestant(String name, boolean isPeer, Starter starter) {
    interface Starter {
        SystemUnderTest start(Mix mix) throws IOException;
    }
}
