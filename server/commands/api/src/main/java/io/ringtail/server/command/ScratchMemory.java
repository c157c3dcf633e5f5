package io.ringtail.server.command;

import io.ringtail.cluster.view.BulkWrites;

/** Counts what one command gathers in memory to find its answer, and refuses what is too much. */
public final class ScratchMemory {
    /** About what the objects of a gathered element take. */
    private static final int ELEMENT_BYTES = 100;

    private final long limitBytes;
    private final BulkWrites bulk;
    private long bytes;

    public ScratchMemory(Call call) {
        limitBytes = call.limits().scratchSizeMax();
        bulk = call.data().bulk();
    }

    /** {@link #keep} for an element of a new collection. In the background those go to a file, and are not counted. */
    public byte[] store(byte[] element) {
        if (bytes > BulkWrites.LONG_BYTES) {
            bulk.takeLong();
        }
        return bulk.isInBackground() ? element : keep(element);
    }

    /** Returns the element. */
    public byte[] keep(byte[] element) {
        bytes += ELEMENT_BYTES + element.length;
        if (bytes > limitBytes) {
            throw new CommandFailure("ERR the elements of this command take more than " + limitBytes
                    + " bytes of memory (see memory-limit and proto-max-bulk-len)");
        }
        return element;
    }
}
