package io.ringtail.server.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses ports for the servers that benchmarks and tests start. No port is given out twice, also not to two processes
 * that run side by side.
 *
 * <p>A port that is merely free now is not enough. Before its server listens, or while that server is down, another
 * process may choose it too, or the kernel may give it to a client. So:
 *
 * <ol>
 *   <li>All ports lie below those that the kernel gives to clients.
 *   <li>A process leases a block of ports by listening on the block's first port until the process ends.
 *   <li>A server also takes the ports 5,000 and 10,000 above its own. They lie above all blocks, and are kept too.
 * </ol>
 *
 * <p>Safe for concurrent use.
 */
public final class FreePorts {
    public static final int BLOCK_SIZE = 50;

    private static final int FIRST_PORT = 12_000;
    private static final int DISTANCE = 5_000;

    /** Keeps the sockets from the garbage collector, which would close them. */
    private static final List<ServerSocket> LEASES = new ArrayList<>();

    private static int nextPort = FIRST_PORT;
    private static int blockEnd = FIRST_PORT;

    private FreePorts() {}

    public static int one() {
        return inARow(1);
    }

    public static int[] several(int count) {
        return IntStream.range(0, count).map(_ -> one()).toArray();
    }

    /** Returns the first of {@code count} consecutive ports. */
    public static synchronized int inARow(int count) {
        if (count < 1 || count >= BLOCK_SIZE) {
            throw new IllegalArgumentException(count + " ports in a row; a block has 1 to " + (BLOCK_SIZE - 1));
        }
        try {
            for (int found = 0; found < count; nextPort++) {
                if (nextPort == blockEnd) {
                    leaseNextBlock();
                    found = 0;
                }
                boolean isUsable = isFree(nextPort) && isFree(nextPort + DISTANCE) && isFree(nextPort + 2 * DISTANCE);
                found = isUsable ? found + 1 : 0;
            }
            return nextPort - count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void leaseNextBlock() throws IOException {
        for (int first = blockEnd; first < FIRST_PORT + DISTANCE; first += BLOCK_SIZE) {
            try {
                LEASES.add(new ServerSocket(first, 1, InetAddress.getLoopbackAddress()));
                nextPort = first + 1;
                blockEnd = first + BLOCK_SIZE;
                return;
            } catch (BindException leasedByAnother) {
                // The next block may be free.
            }
        }
        throw new IOException("all ports from " + FIRST_PORT + " to " + (FIRST_PORT + DISTANCE - 1) + " are given out");
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}
