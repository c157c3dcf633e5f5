package io.ringtail.bench.vectors;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;

/**
 * Reads Fashion-MNIST: gray images of clothes with 28 by 28 pixels, 60,000 to load and 10,000 to ask with. The data is
 * from <a href="https://github.com/zalandoresearch/fashion-mnist">Zalando Research</a>, copyright 2017 Zalando SE,
 * under the MIT licence. Debian has it as {@code dataset-fashion-mnist}. Stateless.
 */
final class FashionMnist {
    static final int IMAGES = 60_000;

    private static final int SIDE = 28;
    private static final int PIXELS = SIDE * SIDE;
    private static final int IDX_MAGIC = 0x803;

    private FashionMnist() {}

    static VectorSet read(Path directory, int count) throws IOException {
        byte[] images = pixels(directory.resolve("train-images-idx3-ubyte.gz"), count);
        byte[] queries = pixels(directory.resolve("t10k-images-idx3-ubyte.gz"), VectorSet.QUERIES);
        return new VectorSet(
                count,
                id -> vector(images, id),
                IntStream.range(0, VectorSet.QUERIES)
                        .mapToObj(id -> vector(queries, id))
                        .toList());
    }

    private static byte[] pixels(Path file, int count) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException("there is no " + file + "; install dataset-fashion-mnist, or give --fashion-dir");
        }
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(Files.newInputStream(file)))) {
            if (in.readInt() != IDX_MAGIC || in.readInt() < count || in.readInt() != SIDE || in.readInt() != SIDE) {
                throw new IOException(file + " does not have " + count + " images of Fashion-MNIST");
            }
            byte[] pixels = new byte[count * PIXELS];
            in.readFully(pixels);
            return pixels;
        }
    }

    private static float[] vector(byte[] pixels, int id) {
        float[] vector = new float[PIXELS];
        for (int i = 0; i < PIXELS; i++) {
            vector[i] = Byte.toUnsignedInt(pixels[id * PIXELS + i]);
        }
        return vector;
    }

    /** The image with left and right exchanged: a new vector, which still lies among the others. */
    static float[] mirrored(float[] image) {
        float[] mirrored = new float[PIXELS];
        for (int i = 0; i < PIXELS; i++) {
            mirrored[i] = image[i - i % SIDE + (SIDE - 1 - i % SIDE)];
        }
        return mirrored;
    }
}
