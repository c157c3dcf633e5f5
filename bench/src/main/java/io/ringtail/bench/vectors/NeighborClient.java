package io.ringtail.bench.vectors;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** A connection that asks a server for nearest neighbors. Confined to one thread at a time. */
interface NeighborClient extends Closeable {
    /** Makes clients whose searches keep {@code ef} candidates. */
    interface Source {
        NeighborClient connect(int ef) throws IOException;
    }

    /** The numbers of the {@link TrueNeighbors#K} documents that the server finds nearest. */
    List<Integer> nearest(float[] query) throws IOException;
}
