package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.tree.TreeDelta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Prints what a log holds, one line a frame and on request one a entry. Changes nothing; damage is printed where it
 * is, and what is whole after it too. Called by the command line. Confined to one thread.
 */
public final class CommitLogDump {
    private static final int SHOWN_KEY_BYTES = 64;

    private final FileSystem fileSystem;
    private final Appendable out;
    private final boolean entries;
    /** Follows the headers of all frames, to tell which differences have no base. */
    private final Differences differences = new Differences(new CommitLogReplay.Ignoring(), this::baseMissing);

    private CommitLogDump(FileSystem fileSystem, Appendable out, boolean entries) {
        this.fileSystem = fileSystem;
        this.out = out;
        this.entries = entries;
    }

    /**
     * Prints the segments of a directory in order.
     *
     * @param entries whether to print each record
     */
    public static void dumpDirectory(FileSystem fileSystem, Path directory, boolean entries, Appendable out)
            throws IOException {
        CommitLogDump dump = new CommitLogDump(fileSystem, out, entries);
        try (Differences _ = dump.differences) {
            for (var segment : ArchivedLog.segments(fileSystem, directory).entrySet()) {
                dump.segment(segment.getValue(), segment.getKey());
            }
        }
    }

    /** Prints one segment, by its file. */
    public static void dumpSegment(FileSystem fileSystem, Path file, boolean entries, Appendable out)
            throws IOException {
        Long id = LogFormat.segmentId(file);
        if (id == null) {
            throw new IllegalArgumentException(file + " has no name of a commit log segment");
        }
        CommitLogDump dump = new CommitLogDump(fileSystem, out, entries);
        try (Differences _ = dump.differences) {
            dump.segment(file, id);
        }
    }

    private void baseMissing(Key key) throws IOException {
        line("    the base of a difference of db %d key %s is not among these frames", key.database(), printable(key));
    }

    private void segment(Path file, long id) throws IOException {
        try (SegmentReader reader = SegmentReader.open(fileSystem, file, id)) {
            line("%s: segment %d of store %016x, %d bytes, %s",
                    file, id, reader.storeId(), reader.fileSize(), reader.isSealed() ? "sealed" : "not sealed");
            long expected = LogFormat.FRAMES_OFFSET;
            while (reader.next() || reader.skipDamage()) {
                damage(expected, reader.frameOffset());
                frame(reader);
                expected = reader.endOffset();
            }
            damage(expected, reader.limit());
            if (reader.isSealed() && !reader.contentMatchesFooter()) {
                line("  %d footer: not that of these frames", reader.limit());
            }
        } catch (CorruptionException e) {
            line("%s", String.valueOf(e.getMessage()));
        }
    }

    private void damage(long from, long to) throws IOException {
        if (from < to) {
            line("  %d … %d: %d bytes that are no whole frame", from, to, to - from);
        }
    }

    private void frame(SegmentReader reader) throws IOException {
        int count;
        try {
            count = reader.replay(new CommitLogReplay.Ignoring());
        } catch (CorruptionException e) {
            line("  %d frame of %d bytes: %s",
                    reader.frameOffset(), reader.frameSize(), String.valueOf(e.getMessage()));
            return;
        }
        long link = reader.link();
        line("  %d frame of %d bytes, %d entries, synced %s%s",
                reader.frameOffset(),
                reader.frameSize(),
                count,
                LogPosition.of(reader.synced()),
                link < 0 ? "" : ", after " + LogPosition.of(link));
        if (entries) {
            reader.replay(new Print(out));
            reader.replay(differences);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be one more dependency
    private void line(String format, Object... arguments) throws IOException {
        out.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }

    /** Prints entries. */
    private record Print(Appendable to) implements CommitLogReplay {
        @Override
        public void record(Key key, Record record) throws IOException {
            to.append("    merge db " + key.database() + " key " + printable(key) + " " + record + "\n");
        }

        @Override
        public void patch(Key key, ValuePatch patch) throws IOException {
            to.append("    patch db " + key.database() + " key " + printable(key) + " " + patch + "\n");
        }

        @Override
        public void delta(Key key, ByteBuffer delta) throws IOException {
            to.append("    delta db " + key.database() + " key " + printable(key));
            to.append(" of " + delta.remaining() + " bytes, from hlc " + TreeDelta.baseHlc(delta));
            to.append(" to " + TreeDelta.hlc(delta) + "\n");
        }

        @Override
        public void clear(int database, long hlc) throws IOException {
            to.append("    clear db " + database + " up to hlc " + Long.toUnsignedString(hlc) + "\n");
        }

        @Override
        public void note(long id, byte[] note) throws IOException {
            String what = note.length == 0 ? " removed" : " of " + note.length + " bytes";
            to.append("    note " + Long.toHexString(id) + what + "\n");
        }

        @Override
        public boolean quote(long noteId, int offset) throws IOException {
            to.append("    record at " + offset + " of note " + Long.toHexString(noteId) + "\n");
            return true;
        }

        @Override
        public boolean header(Key key, HeaderEntry entry) throws IOException {
            to.append("    header db " + key.database() + " key " + printable(key) + " " + entry + "\n");
            return true;
        }

        @Override
        public boolean abridgedNote(long id, byte[] abridged) throws IOException {
            to.append("    note " + Long.toHexString(id) + " abridged to " + abridged.length + " bytes\n");
            return true;
        }

        @Override
        public void restart(long position) throws IOException {
            String of = position == LogFormat.NO_POSITION ? "" : " for a replay from " + LogPosition.of(position);
            to.append("    restart" + of + "\n");
        }
    }

    /** A key in quotes, cut short, with escapes for all but printable ASCII. */
    public static String printable(Key key) {
        StringBuilder text = new StringBuilder("\"");
        int end = Math.min(key.userKeySize(), SHOWN_KEY_BYTES);
        for (int i = 0; i < end; i++) {
            int b = key.bytes()[key.userKeyOffset() + i] & 0xFF;
            if (b < ' ' || b > '~' || b == '"' || b == '\\') {
                text.append(String.format(Locale.ROOT, "\\x%02x", b));
            } else {
                text.append((char) b);
            }
        }
        String more = end < key.userKeySize() ? "…" : "";
        return text.append('"').append(more).toString();
    }
}
