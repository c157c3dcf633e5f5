package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.record.Key;

/**
 * Finds the block that can hold a key, from the first tokens of all blocks.
 *
 * <p>Tokens are hashes, so the place of one can be computed: the search guesses by interpolation between the table's
 * first and last block, widens around the guess in doubling steps until it has the token between two blocks, and halves
 * that. With uniform tokens the guess is off by a few blocks; when a hash tag crowds all keys into one slot it is off
 * by many, and the doubling steps keep the search at O(log n).
 *
 * <p>When several blocks share a token (elements of one collection, or keys somebody chose), tokens cannot tell them
 * apart. For each block that begins with the token its predecessor ended with, the boundary section has a key: the
 * shortest that is greater than all keys before the block and not greater than any in it. They are searched as tokens
 * are: from a guess, by the hashes of members.
 *
 * <p>Reads the mapped file. What is read where the disk fails is anything ({@link io.ringtail.engine.io.MappedFaults}):
 * so each place that is read from the file is seen to be inside of it before anything is read there, and an
 * {@link IndexOutOfBoundsException} says when it is not. Immutable. The region's owner keeps it open.
 */
final class SparseIndex {
    private static final int GUESSES = 2;
    /** Among so few, the first guess is seldom off by more than a block. */
    private static final int FEW_BLOCKS = 64;

    /** On each side of a guess: half a cache line of tokens. */
    private static final int TOUCHED_BLOCKS = 4;

    private final Region region;
    private final long tokens;
    private final long offsets;
    private final int blocks;
    private final long boundaryHeads;
    private final int boundaries;
    private final long boundaryBytes;
    private final long firstToken;
    private final long lastToken;
    private final double blocksPerToken;

    SparseIndex(Region region, SstableProperties properties) {
        this.region = region;
        this.tokens = properties.indexOffset();
        this.blocks = properties.blocks();
        this.offsets = tokens + 8L * blocks;
        this.boundaryHeads = properties.boundariesOffset();
        this.boundaries = properties.boundaries();
        this.boundaryBytes = properties.filterOffset() - boundaryHeads - (long) boundaries * SstableFormat.BOUNDARY_SIZE;
        this.firstToken = token(0);
        this.lastToken = token(blocks - 1);
        this.blocksPerToken = blocks == 1 ? 0 : (blocks - 1) / unsigned(lastToken - firstToken);
    }

    int blocks() {
        return blocks;
    }

    long token(int block) {
        return region.getLong(tokens + 8L * block);
    }

    /** Where a block begins; for {@code block == blocks()} where the last one ends. */
    long offset(int block) {
        return inside(storedOffset(block), tokens);
    }

    private long storedOffset(int block) {
        return region.getLong(offsets + 8L * block);
    }

    private static long inside(long place, long last) {
        if (place < 0 || place > last) {
            throw new IndexOutOfBoundsException("the index leads to " + place + ", beyond " + last);
        }
        return place;
    }

    /** The only block that can hold {@code key}, or -1. */
    int find(Key key) {
        long token = key.token();
        int block = floor(token);
        return boundaries > 0 && block >= 0 && token(block) == token ? findAmongEqual(key, block) : block;
    }

    /** The first block that can hold a key behind {@code key}. */
    int firstBlockBehind(Key key) {
        return Math.max(0, find(key));
    }

    /** The first block that can hold a key whose token is at least {@code token}. */
    int firstBlockFrom(long token) {
        return token == 0 ? 0 : Math.max(0, floor(token - 1));
    }

    /** Reads the tokens around the first guess of a search. The result means nothing. */
    long touch(long token) {
        int guess = guess(token);
        return token(Math.max(0, guess - TOUCHED_BLOCKS)) + token(Math.min(blocks - 1, guess + TOUCHED_BLOCKS));
    }

    private int guess(long token) {
        return Math.min((int) (unsigned(token - firstToken) * blocksPerToken), blocks - 1);
    }

    /** The last block whose first token is not greater than {@code token}, or -1. */
    private int floor(long token) {
        if (Long.compareUnsigned(token, firstToken) < 0) {
            return -1;
        }
        if (Long.compareUnsigned(token, lastToken) >= 0) {
            return blocks - 1;
        }
        // From here on token(low) <= token < token(high).
        int low = 0;
        int high = blocks - 1;
        int guess = guess(token);
        if (Long.compareUnsigned(token(guess), token) <= 0) {
            low = guess;
            for (int step = 4; low + step < high; step <<= 1) {
                if (Long.compareUnsigned(token(low + step), token) > 0) {
                    high = low + step;
                    break;
                }
                low += step;
            }
        } else {
            high = guess;
            for (int step = 4; high - step > low; step <<= 1) {
                if (Long.compareUnsigned(token(high - step), token) <= 0) {
                    low = high - step;
                    break;
                }
                high -= step;
            }
        }
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(token(middle), token) <= 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** {@code block} is the last of those that begin with the key's token. */
    private int findAmongEqual(Key key, int block) {
        int low = 0;
        int high = boundaries;
        int middle = guessBoundary(key, block);
        // What is not known to hold yet is looked at near the guess first, and ever farther from it.
        for (int step = 1; low < high; step = Math.min(step << 1, boundaries)) {
            if (compareBoundary(middle, key) <= 0) {
                low = middle + 1;
                middle = high - low > step << 1 ? low + step : low + high >>> 1;
            } else {
                high = middle;
                middle = high - low > step << 1 ? high - step : low + high >>> 1;
            }
        }
        // Boundaries [0, low) are not greater than the key.
        if (low > 0 && boundaryToken(low - 1) == key.token()) {
            return boundaryBlock(low - 1);
        }
        if (low < boundaries && boundaryToken(low) == key.token()) {
            return boundaryBlock(low) - 1;
        }
        return block;
    }

    /**
     * About which boundary a key's is. Members lie in the order of their hashes, so a hash tells about which of the
     * token's blocks has it. Each further guess goes on from where the one before was wrong: first by the numbers of
     * blocks, and within a large collection by hashes. A wrong guess costs only steps of the search.
     */
    private int guessBoundary(Key key, int lastBlock) {
        long place = key.hasSubkey() ? key.subkeyPlace() : 0;
        int placeOffset = key.subkeyOffset() + 1;
        int firstBlock = firstBlockFrom(key.token());
        double boundariesPerPlace = (lastBlock - firstBlock + 1) / 0x1p64;
        double guess = boundaryNear(firstBlock + unsigned(place) * boundariesPerPlace, key.token());
        for (int i = 0; i < GUESSES && lastBlock - firstBlock > FEW_BLOCKS; i++) {
            int at = (int) Math.clamp(guess, 0, boundaries - 1);
            if (boundaryToken(at) != key.token()) {
                break;
            }
            guess = at + (unsigned(place) - unsigned(boundaryPlace(at, placeOffset))) * boundariesPerPlace;
        }
        return (int) Math.clamp(guess, 0, boundaries - 1);
    }

    private double boundaryNear(double block, long token) {
        double boundariesPerBlock = (double) boundaries / blocks;
        double guess = block * boundariesPerBlock;
        for (int i = 0; i <= GUESSES; i++) {
            int at = (int) Math.clamp(guess, 0, boundaries - 1);
            if (boundaryToken(at) == token) {
                // Within a token each block has a boundary.
                return at + block - boundaryBlock(at);
            }
            guess = at + (block - boundaryBlock(at)) * boundariesPerBlock;
        }
        return guess;
    }

    /** A boundary is cut off where it is greater than what is before it; what is cut off counts as zeros. */
    private long boundaryPlace(int boundary, int placeOffset) {
        int size = boundarySize(boundary) - placeOffset;
        if (size <= 0) {
            return 0;
        }
        // In the table there are eight bytes behind any boundary's beginning: the next ones', or the filter's.
        long place = region.getLong(inside(boundaryOffset(boundary) + placeOffset, region.size() - Long.BYTES));
        return size >= Long.BYTES ? place : place & -1L << Long.SIZE - 8 * size;
    }

    private int boundaryBlock(int boundary) {
        return (int) inside(storedBoundaryBlock(boundary), blocks);
    }

    private int storedBoundaryBlock(int boundary) {
        return region.getInt(boundaryHeads + (long) boundary * SstableFormat.BOUNDARY_SIZE);
    }

    private int boundarySize(int boundary) {
        return region.getInt(boundaryHeads + (long) boundary * SstableFormat.BOUNDARY_SIZE + 4);
    }

    private long boundaryOffset(int boundary) {
        // A boundary has eight bytes at least.
        long offset = inside(region.getLong(boundaryHeads + (long) boundary * SstableFormat.BOUNDARY_SIZE + 8), boundaryBytes - 8);
        return boundaryHeads + (long) boundaries * SstableFormat.BOUNDARY_SIZE + offset;
    }

    private long boundaryToken(int boundary) {
        return region.getLong(boundaryOffset(boundary));
    }

    private int compareBoundary(int boundary, Key key) {
        long offset = boundaryOffset(boundary);
        int size = (int) inside(boundarySize(boundary), region.size() - offset);
        return region.compare(offset, size, key.bytes(), 0, key.size());
    }

    /**
     * What is wrong with the sections' content, or null. Checked once, when the table is opened, so that no later read
     * can leave the file: offsets ascend from the header to the index, tokens ascend, boundaries lie within their
     * section.
     */
    @org.jspecify.annotations.Nullable String defect(SstableProperties properties) {
        if (storedOffset(0) != SstableFormat.BLOCKS_OFFSET || storedOffset(blocks) != properties.indexOffset()) {
            return "blocks begin at " + storedOffset(0) + " and end at " + storedOffset(blocks);
        }
        for (int block = 0; block < blocks; block++) {
            long size = storedOffset(block + 1) - storedOffset(block);
            if (size <= SstableFormat.BLOCK_HEADER_SIZE
                    || size > (long) Integer.MAX_VALUE - 32
                    || block > 0 && Long.compareUnsigned(token(block - 1), token(block)) > 0) {
                return "index entry " + block + " of " + blocks;
            }
        }
        for (int boundary = 0; boundary < boundaries; boundary++) {
            long at = region.getLong(boundaryHeads + (long) boundary * SstableFormat.BOUNDARY_SIZE + 8);
            int size = boundarySize(boundary);
            int block = storedBoundaryBlock(boundary);
            if (at < 0 || size < 8 || at > boundaryBytes - size || block < 1 || block >= blocks) {
                return "boundary " + boundary + " of " + boundaries;
            }
        }
        return null;
    }

    private static double unsigned(long value) {
        return (value >>> 1) * 2.0 + (value & 1);
    }
}
