package io.ringtail.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class EarlyCollectionsTest {
    private static final long MIB = 1 << 20;
    private static final long STEP_BYTES = 64 << 10;

    /** A young generation that is collected when it is full. */
    private static final class Model implements EarlyCollections.Heap {
        final EarlyCollections early = new EarlyCollections(this);
        final long youngCapacity;
        long allocated;
        long young;
        long youngKept;
        long old;
        long collections;
        long garbageMade;
        long copiedMost;

        Model(long youngCapacity) {
            this.youngCapacity = youngCapacity;
        }

        Model run(long bytes, double keptPart) {
            for (long done = 0; done < bytes; done += STEP_BYTES) {
                allocate(STEP_BYTES, (long) (keptPart * STEP_BYTES));
                early.maybeCollect();
            }
            return this;
        }

        private void allocate(long bytes, long keptBytes) {
            if (young + bytes > youngCapacity) {
                copiedMost = Math.max(copiedMost, youngKept);
                old += youngKept;
                young = 0;
                youngKept = 0;
                collections++;
            }
            allocated += bytes;
            young += bytes;
            youngKept += keptBytes;
        }

        @Override
        public long allocatedBytes() {
            return allocated;
        }

        @Override
        public long usedBytes() {
            return old + young;
        }

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public void makeGarbage(int bytes) {
            garbageMade += bytes;
            allocate(bytes, 0);
        }
    }

    @Test
    void collectionsCopyLittleHoweverMuchAScriptKeeps() {
        for (double keptPart : new double[] {1, 0.5, 0.1}) {
            Model heap = new Model(32 * MIB).run(256 * MIB, keptPart);
            assertThat(heap.copiedMost).as("keeping " + keptPart).isBetween(1L, 2 * EarlyCollections.KEPT_BYTES);
        }
    }

    @Test
    void aScriptThatKeepsNothingPaysOnlyAtItsBeginning() {
        Model heap = new Model(32 * MIB).run(64 * MIB, 0);
        long madeAtFirst = heap.garbageMade;
        assertThat(heap.run(1024 * MIB, 0).garbageMade).isEqualTo(madeAtFirst).isLessThan(128 * MIB);
    }

    @Test
    void aScriptThatBeginsToKeepCausesOneLongPause() {
        Model heap = new Model(32 * MIB).run(256 * MIB, 0).run(64 * MIB, 1);
        heap.copiedMost = 0;
        assertThat(heap.run(64 * MIB, 1).copiedMost).isBetween(1L, 2 * EarlyCollections.KEPT_BYTES);
    }

    @Test
    void aSmallScriptCausesNoCollection() {
        assertThat(new Model(32 * MIB).run(MIB / 2, 1).garbageMade).isZero();
    }

    @Test
    void aLargeYoungGenerationIsTriedOnce() {
        assertThat(new Model(1024 * MIB).run(256 * MIB, 1).garbageMade).isEqualTo(EarlyCollections.GARBAGE_BYTES_MAX);
    }
}
