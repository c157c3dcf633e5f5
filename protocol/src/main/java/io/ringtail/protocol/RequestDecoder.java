package io.ringtail.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a connection's bytes into requests, RESP arrays of bulk strings or inline commands, split at any byte.
 *
 * <p>One per connection; the server feeds it what it read and asks for requests until there are no more. Copies what
 * was read into one array and scans that: an order of magnitude faster than scanning a {@link ByteBuf}, and free of
 * garbage. Confined to the connection's event loop.
 *
 * <pre>
 *   array   | decoded | the request being decoded: arguments found | not scanned yet | free |
 *           0         start                                        position          limit
 * </pre>
 *
 * <ol>
 *   <li>The request being decoded begins at {@code start}; its arguments found so far are kept in the caller's {@link
 *       Request}, and moved along ({@link Request#rebase}) when its bytes move. No argument is scanned twice.
 *   <li>Memory follows the bytes that arrived, never a length that was declared: the array is at most twice as large as
 *       what it must hold, or {@link #KEPT_BYTES}, whichever is larger. While large requests keep coming, an array of
 *       up to {@link #REUSED_BYTES} stays.
 *   <li>Bytes move only when the array's end is reached: at most once per request, beyond the doublings.
 *   <li>A request that is too large for the memory there is does not end the connection: what came of it is dropped, the rest is
 *       passed over as it comes, and then the request is given out {@linkplain Request#refusal refused}.
 * </ol>
 *
 * <p>Errors and their texts are Redis 7.2's, with these differences: what follows a length must be CR and LF, as must
 * what follows a bulk string (Redis skips two bytes unseen); the limit on a line holds however the line was split into
 * reads; a NUL in an inline command is a byte like any other (Redis drops the rest of the line).
 *
 * <p>It is one file because scanning, refusing a request and moving the bytes all change the same offsets into one
 * array.
 */
public final class RequestDecoder {
    /** Capacity it keeps when it holds nothing: two reads' worth, so that a steady pipeline never allocates. */
    static final int KEPT_BYTES = 128 * 1024;

    /** Capacity it keeps while large requests follow each other. */
    static final int REUSED_BYTES = 1 << 20;

    /** A large request is remembered until the buffer has been empty so many times. */
    static final int REMEMBERED_ROUNDS = 64;

    /** The least it allocates. */
    private static final int MIN_BYTES = 1024;

    /** A bulk string from this size on gets an array for all of it as soon as half of it is there. */
    private static final int BIG_BULK_BYTES = 32 * 1024;

    /**
     * A large bulk string's array has room for so much more: what is read together with its end must not have it
     * copied.
     */
    private static final int READ_BYTES = 64 * 1024;

    /** The largest array every JVM can make. */
    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

    /** A request with more bytes than this is handed over rather than copied, see {@link #take}. */
    private static final int HANDED_OVER_BYTES = 64 * 1024;

    /** Digits whose number surely fits an int. */
    private static final int FAST_DIGITS = 9;

    /** No length yet: the line is not whole. No line says so much: the number is refused as too small. */
    private static final long INCOMPLETE = Long.MIN_VALUE;

    private static final byte[] EMPTY = new byte[0];

    private ProtocolLimits limits;
    private byte[] array = EMPTY;

    /** Where the request being decoded begins. */
    private int start;

    /** Of the request that was given out last. */
    private int decodedBytes;

    /** Grows with each large request, and falls whenever the buffer is empty. One request alone keeps no array. */
    private int largeCredit;

    /** Next byte to look at. */
    private int position;

    /** End of the bytes fed, exclusive. */
    private int limit;

    /** Up to where the line at {@code position} has been searched for its end; not before {@code position} matters. */
    private int searched;

    /** Bulk strings still to come of the request being decoded; 0 between requests. */
    private int missingArguments;

    /** Size of the bulk string at {@code position}; -1 when its length line has not been read. */
    private int bulkBytes = -1;

    /** Whose arguments move when bytes do: the request being decoded, if some of it is. */
    private @Nullable Request filling;

    private final BufferMemory memory;

    /**
     * Bytes that {@link #memory} was told of: those of the array, and of the places of a request's arguments when there
     * are many.
     */
    private long countedBytes;

    private long placesBytes;

    /** Why the request being decoded is not kept; null when it is. */
    private @Nullable String refusal;

    /**
     * Of a request that is not kept: bytes still to come of the bulk string that is passed over, its CR and LF
     * included.
     */
    private long skippedBytes;

    private @Nullable ProtocolException failure;

    /** For one whose memory nobody bounds but the limits. */
    public RequestDecoder(ProtocolLimits limits) {
        this(limits, BufferMemory.UNLIMITED);
    }

    public RequestDecoder(ProtocolLimits limits, BufferMemory memory) {
        this.limits = limits;
        this.memory = memory;
    }

    /** Changes what is allowed, as after a successful {@code AUTH}. */
    public void limits(ProtocolLimits limits) {
        this.limits = limits;
    }

    /**
     * Takes over all readable bytes of {@code in}; does not release it. Invalidates the last request. Bytes beyond
     * {@link ProtocolLimits#maxBufferBytes} are not kept: the next call of {@link #next} says so.
     */
    public void feed(ByteBuf in) {
        int added = in.readableBytes();
        if (failure != null || added == 0) {
            in.skipBytes(added);
            return;
        }
        long needed = (long) (limit - start) + added;
        if (needed > Math.min(limits.maxBufferBytes(), MAX_ARRAY_BYTES)) {
            fail(ProtocolException.queryBufferFull(limits.maxBufferBytes()));
            in.skipBytes(added);
            return;
        }
        makeRoom(added);
        in.readBytes(array, limit, added);
        limit += added;
    }

    /**
     * Decodes the next whole request into {@code request}; false when more bytes are needed. Requests of no arguments
     * (an empty line, {@code *0}, {@code *-1}) are passed over. Must be given the same object each time: a request that
     * is not whole yet grows inside it.
     *
     * @throws ProtocolException when the bytes are no request, or beyond the limits; the decoder is of no use
     * afterwards
     */
    public boolean next(Request request) throws ProtocolException {
        if (failure != null) {
            throw failure;
        }
        if (missingArguments > 0 && filling != request) {
            throw new IllegalArgumentException("the request begun is another one");
        }
        filling = null;
        return (missingArguments == 0 && nextUsual(request)) || nextOfAnyForm(request);
    }

    /** Decodes a whole request of up to nine short arguments in one go. False, and nothing consumed, for any other. */
    private boolean nextUsual(Request request) {
        byte[] bytes = array;
        int at = position;
        int count = limit - at > 4 && bytes[at] == '*' && ShortBulk.isCrLf(bytes, at + 2) ? bytes[at + 1] - '0' : 0;
        if (count < 1 || count > Math.min(9, limits.maxArguments())
                || Math.min(limits.keptBulkBytes(), limits.maxBulkBytes()) < ShortBulk.SIZE_MAX) {
            return false;
        }
        begin(request);
        for (at += 4; count > 0; count--) {
            int line = ShortBulk.line(bytes, at, limit);
            if (line == ShortBulk.NONE) {
                return false;
            }
            request.add(at + ShortBulk.lineBytes(line), ShortBulk.size(line));
            at += ShortBulk.lineBytes(line) + ShortBulk.size(line) + 2;
        }
        decodedBytes = at - start;
        start = at;
        position = at;
        return true;
    }

    private boolean nextOfAnyForm(Request request) throws ProtocolException {
        while (position < limit) {
            if (missingArguments > 0) {
                return bulks(request);
            }
            begin(request);
            if (array[position] != '*') {
                if (!inline(request)) {
                    return incomplete(request);
                }
                decodedBytes = position - start;
                start = position;
                if (request.count() > 0) {
                    return true;
                }
            } else {
                long count = length("too big mbulk count string", "invalid multibulk length");
                if (count == INCOMPLETE) {
                    return incomplete(request);
                }
                if (count > limits.maxArguments()) {
                    throw tooManyArguments(count);
                }
                if (count > 0) {
                    missingArguments = (int) count;
                    return bulks(request);
                }
                start = position;
            }
        }
        return incomplete(request);
    }

    /**
     * Looks ahead, without decoding: finds the first argument after the name of each of the next requests that are
     * whole and in the common form (a short array of bulk strings). Stops at the first that is anything else, valid or
     * not; {@link #next} will say.
     *
     * @param preview is filled; its offsets are into the array that {@link Request#array} will show
     */
    public void preview(RequestPreview preview) {
        byte[] array = this.array;
        int end = limit;
        int at = position;
        int found = 0;
        preview.array = array;
        while (missingArguments == 0 && found < preview.offsets.length && at + 4 <= end && array[at] == '*') {
            int count = array[at + 1] - '0';
            if (count < 1 || count > 9 || array[at + 2] != '\r' || array[at + 3] != '\n') {
                break;
            }
            at += 4;
            int keyOffset = 0;
            int keySize = -1;
            preview.secondSizes[found] = -1;
            for (int argument = 0; argument < count; argument++) {
                int line = ShortBulk.line(array, at, end);
                int size = ShortBulk.size(line);
                if (line != ShortBulk.NONE) {
                    at += ShortBulk.lineBytes(line);
                } else {
                    size = 0;
                    int mark = at++;
                    while (at < end && at - mark <= FAST_DIGITS && array[at] >= '0' && array[at] <= '9') {
                        size = size * 10 + array[at++] - '0';
                    }
                    at += 2;
                    if (size > end - at - 2 || array[mark] != '$') {
                        preview.count = found;
                        return;
                    }
                }
                if (argument == 0) {
                    preview.nameOffsets[found] = at;
                    preview.nameSizes[found] = size;
                } else if (argument == 1) {
                    keyOffset = at;
                    keySize = size;
                } else if (argument == 2) {
                    preview.secondOffsets[found] = at;
                    preview.secondSizes[found] = size;
                }
                at += size + 2;
            }
            preview.offsets[found] = keyOffset;
            preview.sizes[found] = keySize;
            found++;
        }
        preview.count = found;
    }

    /** Bytes it holds of requests not decoded yet, whole ones or not (Redis' query buffer). */
    public int bufferedBytes() {
        return limit - start;
    }

    /**
     * The same with the request that was decoded last, until the next one is asked for: while a command is run Redis
     * counts it, too.
     */
    public int queryBytes() {
        return limit - start + decodedBytes;
    }

    /** Bytes of memory its buffer occupies. */
    public int capacityBytes() {
        return array.length;
    }

    /** How large an array it will ask for when so many more bytes come of a request that has begun; 0 when they fit. */
    public int growthAhead(int added) {
        return missingArguments == 0 || refusal != null || added <= array.length - limit ? 0 : capacityFor(limit - start + added);
    }

    /**
     * Takes the memory for so many bytes more now, so that {@link #feed} needs none for them. When there is none on the
     * heap, nothing has changed.
     */
    public void makeRoomAhead(int added) {
        makeRoom(added);
    }

    /** Gives its memory back if it holds nothing: for connections that idle. Invalidates the last request. */
    public void trim() {
        if (start == limit) {
            array = EMPTY;
            start = position = limit = searched = 0;
            count();
        }
    }

    /**
     * As {@link #trim()}, and also shrinks an array that is nearly empty. {@code request} is the object that {@link
     * #next} fills, which would keep the old array alive.
     */
    public void trim(Request request) {
        int held = limit - start;
        if (held == 0) {
            trim();
        } else if (held < array.length / 8 && array.length > MIN_BYTES) {
            move(new byte[capacityFor(held)]);
        }
        if (missingArguments == 0 || held == 0) {
            begin(request);
            request.trim();
        }
    }

    /** Bytes that are still to come of the argument that is being read; 0 if its length is not known. */
    public int missingBytes() {
        return Math.max(0, bulkBytes - (limit - position));
    }

    /** Gives its memory back, whatever it holds: its connection is gone, and it is of no use any more. */
    public void release() {
        start = limit;
        placesBytes = 0;
        trim();
    }

    /**
     * The request that was decoded last, for keeps. Of a large one the array is handed over, and not copied: it is not
     * counted here any more. {@code request} itself is empty then.
     */
    public Request take(Request request) {
        int last = request.count() - 1;
        int size = last < 0 ? 0 : request.offset(last) + request.size(last) - request.offset(0);
        if (size < HANDED_OVER_BYTES || size < array.length / 2 || request.array() != array || missingArguments > 0) {
            return request.copy();
        }
        Request taken = request.handOver();
        int held = limit - start;
        placesBytes = 0;
        if (held == 0) {
            trim();
        } else {
            move(new byte[capacityFor(held)]);
        }
        request.reset(array);
        return taken;
    }

    /**
     * Drops what has come of the request being decoded, and goes on with passing over the rest. Without effect when
     * there is none, or it is not kept anyway.
     */
    public void refuse(String error) {
        Request request = filling;
        if (missingArguments > 0 && refusal == null && request != null) {
            refuse(request, error);
            if (start == limit) {
                trim();
            } else {
                move(new byte[capacityFor(limit - start)]);
            }
        }
    }

    private void refuse(Request request, String error) {
        refusal = error;
        skippedBytes = bulkBytes < 0 ? 0 : bulkBytes + 2L;
        // Whatever has come of this bulk string does not reach its end.
        int here = bulkBytes < 0 ? 0 : (int) Math.min(limit - position, skippedBytes);
        skippedBytes -= here;
        position += here;
        start = position;
        begin(request);
    }

    /** Has {@code request} begin anew, over what is here. */
    private void begin(Request request) {
        request.reset(array);
        if (placesBytes > 0) {
            placesBytes = 0;
            count();
        }
    }

    private void count() {
        long counted = array.length + placesBytes;
        if (counted != countedBytes) {
            memory.add(counted - countedBytes);
            countedBytes = counted;
        }
    }

    private boolean bulks(Request request) throws ProtocolException {
        if (refusal != null) {
            return passOver(request);
        }
        while (missingArguments > 0) {
            if (bulkBytes < 0) {
                if (!beginBulk()) {
                    return incomplete(request);
                }
                if (bulkBytes > limits.keptBulkBytes()) {
                    refuse(request, tooLongToKeep());
                    return passOver(request);
                }
            }
            int offset = position;
            int size = bulkBytes;
            if (limit - offset - 2 < size) {
                return incomplete(request);
            }
            int end = offset + size;
            if (array[end] != '\r' || array[end + 1] != '\n') {
                throw fail("expected CRLF after bulk string");
            }
            if (request.count() == request.capacity() && !makePlaces(request)) {
                return passOver(request);
            }
            request.add(offset, size);
            position = end + 2;
            bulkBytes = -1;
            missingArguments--;
        }
        decodedBytes = position - start;
        if (decodedBytes >= BIG_BULK_BYTES) {
            largeCredit = Math.min(largeCredit + REMEMBERED_ROUNDS, 4 * REMEMBERED_ROUNDS);
        }
        start = position;
        return true;
    }

    /** Reads the length line of the next bulk string; false when it is not whole. */
    private boolean beginBulk() throws ProtocolException {
        if (position == limit) {
            return false;
        }
        if (array[position] != '$') {
            throw fail("expected '$', got '" + ProtocolException.printable(array[position]) + "'");
        }
        long size = length("too big bulk count string", "invalid bulk length");
        if (size == INCOMPLETE) {
            return false;
        }
        if (size < 0 || size > limits.maxBulkBytes()) {
            throw badBulkLength(size);
        }
        bulkBytes = (int) size;
        return true;
    }

    /**
     * Counts the places of the arguments that a request is about to make room for; false when it is refused instead.
     */
    private boolean makePlaces(Request request) {
        long bytes = Request.placesBytes(2L * request.count());
        if (bytes > 0) {
            String error = memory.refusal(bytes);
            if (error != null) {
                refuse(request, error);
                return false;
            }
            placesBytes = bytes;
            count();
        }
        return true;
    }

    /** Passes over what is here of a request that is not kept; true at its end. */
    private boolean passOver(Request request) throws ProtocolException {
        while (missingArguments > 0) {
            if (bulkBytes < 0) {
                start = position;
                if (!beginBulk()) {
                    return incomplete(request);
                }
                skippedBytes = bulkBytes + 2L;
            }
            int here = (int) Math.min(limit - position, skippedBytes);
            position += here;
            skippedBytes -= here;
            start = position;
            if (skippedBytes > 0) {
                return incomplete(request);
            }
            bulkBytes = -1;
            missingArguments--;
        }
        begin(request);
        request.refuse(String.valueOf(refusal));
        refusal = null;
        return true;
    }

    private String tooLongToKeep() {
        return "ERR an argument of " + bulkBytes + " bytes cannot be taken: this server has memory for values of up to "
                + limits.keptBulkBytes() + " bytes (see memory-limit)";
    }

    /** The number of the line at {@code position}, from its second byte on, and passes over it. */
    private long length(String tooBig, String invalid) throws ProtocolException {
        byte[] array = this.array;
        int first = position + 1;
        int stop = Math.min(limit, first + FAST_DIGITS);
        int at = first;
        int value = 0;
        while (at < stop) {
            int digit = array[at] - '0';
            if (digit < 0 || digit > 9) {
                break;
            }
            value = value * 10 + digit;
            at++;
        }
        if (at > first && at + 1 < limit && array[at] == '\r' && array[at + 1] == '\n') {
            if (array[first] != '0' || at == first + 1) {
                position = at + 2;
                return value;
            }
        }
        return unusualLength(tooBig, invalid);
    }

    /** As {@link #length}, for lines that are not whole, negative, very long or wrong. */
    private long unusualLength(String tooBig, String invalid) throws ProtocolException {
        int end = find('\r');
        if (end - position > limits.maxInlineBytes()) {
            throw fail(tooBig);
        }
        if (end + 1 >= limit) {
            return INCOMPLETE;
        }
        if (array[end + 1] != '\n') {
            throw fail(invalid);
        }
        long value = Decimal.parse(array, position + 1, end);
        if (value == Decimal.INVALID || value > Integer.MAX_VALUE) {
            throw fail(invalid);
        }
        position = end + 2;
        return value;
    }

    /**
     * Offset of the next {@code wanted} from {@code position} on, {@code limit} if there is none; goes on where it
     * stopped.
     */
    private int find(char wanted) {
        int at = Math.max(position, searched);
        while (at < limit && array[at] != wanted) {
            at++;
        }
        searched = at;
        return at;
    }

    /** Decodes the line at {@code position}, if it is whole. */
    private boolean inline(Request request) throws ProtocolException {
        int end = find('\n');
        if (end - position > limits.maxInlineBytes()) {
            throw fail("too big inline request");
        }
        if (end == limit) {
            return false;
        }
        int textEnd = end > position && array[end - 1] == '\r' ? end - 1 : end;
        if (!InlineCommand.split(array, position, textEnd, request)) {
            throw fail("unbalanced quotes in request");
        }
        position = end + 1;
        if (request.count() > limits.maxArguments()) {
            throw tooManyArguments(request.count());
        }
        for (int i = 0; i < request.count(); i++) {
            if (request.size(i) > limits.maxBulkBytes()) {
                throw badBulkLength(request.size(i));
            }
        }
        if (request.count() > 0 && InlineCommand.isHttp(request)) {
            throw fail(ProtocolException.http(InlineCommand.printableName(request)));
        }
        return true;
    }

    /** More bytes are needed. What memory is kept until they come is bounded by the bytes that are here. */
    private boolean incomplete(Request request) {
        int held = limit - start;
        decodedBytes = 0;
        filling = held == 0 && missingArguments == 0 ? null : request;
        if (largeCredit > 0 && held == 0) {
            largeCredit--;
        }
        int keptBytes = largeCredit > REMEMBERED_ROUNDS ? REUSED_BYTES : KEPT_BYTES;
        if (array.length > keptBytes && held <= array.length / 4) {
            if (held == 0) {
                trim();
            } else {
                move(new byte[capacityFor(held)]);
            }
        }
        if (filling == null && (placesBytes > 0 || request.array() != array)) {
            // Nobody looks at the request before any more, which was a large one.
            begin(request);
        }
        return false;
    }

    /**
     * Makes the array take {@code added} bytes at {@code limit}; a request that has begun is refused when there is no
     * memory for more of it.
     */
    private void makeRoom(int added) {
        if (start == limit) {
            start = position = limit = searched = 0;
        }
        if (added <= array.length - limit) {
            return;
        }
        int needed = limit - start + added;
        if (needed <= array.length) {
            move(array);
            return;
        }
        int capacity = capacityFor(needed);
        Request request = filling;
        if (missingArguments > 0 && refusal == null && request != null) {
            // While it is copied both arrays are there.
            String error = memory.refusal(capacity);
            if (error != null) {
                refuse(request, error);
                capacity = capacityFor(limit - start + added);
            }
        }
        move(new byte[capacity]);
    }

    private int capacityFor(int needed) {
        long wanted = Math.max(MIN_BYTES, 2L * Integer.highestOneBit(Math.max(1, needed - 1)));
        if (bulkBytes >= BIG_BULK_BYTES && refusal == null) {
            // Halves of the whole, and not doublings of the beginning: the last copy is made while half of it is held,
            // and not nearly all.
            wanted = (long) (position - start) + bulkBytes + 2 + READ_BYTES;
            while (wanted / 2 >= Math.max(needed, MIN_BYTES)) {
                wanted /= 2;
            }
        }
        return (int) Math.min(MAX_ARRAY_BYTES, Math.max(needed, wanted));
    }

    /** Moves what is held to the beginning of {@code target}, which may be the same array. */
    private void move(byte[] target) {
        System.arraycopy(array, start, target, 0, limit - start);
        if (filling != null) {
            filling.rebase(target, -start);
        }
        array = target;
        position -= start;
        limit -= start;
        searched = Math.max(0, searched - start);
        start = 0;
        count();
    }

    private ProtocolException tooManyArguments(long count) {
        return fail(limits.unauthenticated() && count <= Integer.MAX_VALUE
                ? "unauthenticated multibulk length"
                : "invalid multibulk length");
    }

    private ProtocolException badBulkLength(long size) {
        return fail(limits.unauthenticated() && size >= 0 ? "unauthenticated bulk length" : "invalid bulk length");
    }

    private ProtocolException fail(String message) {
        return fail(new ProtocolException(message));
    }

    private ProtocolException fail(ProtocolException failure) {
        this.failure = failure;
        release();
        return failure;
    }
}
