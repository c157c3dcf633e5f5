package io.ringtail.engine;

import io.ringtail.engine.compaction.CompactionRunner;

/**
 * The parts of a store that flushes and compactions both work with. Immutable.
 */
record TableWork(WriteAdmission admission, Rest rest, CompactionRunner writer, TableInstaller installer) {}
