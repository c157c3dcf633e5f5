package io.ringtail.server.command;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.collection.OpenTrees;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.CurrentJob;
import io.ringtail.server.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One command being run: its arguments, where its reply goes, and the data.
 *
 * <p>Reused for every command of a thread: a handler keeps nothing of it. Confined to the thread that runs the command.
 */
public final class Call {
    private static final int MAX_QUOTED_BYTES = 128;

    private static final int MAX_KEPT_ELEMENT_KEYS = 64;
    private static final int MAX_KEPT_SCRATCH_BYTES = DataView.REUSABLE_BYTES_MAX;
    /** Longer values are changed where they are; shorter ones are written anew, which takes no longer. */
    private static final int MAX_REWRITTEN_BYTES = 4096;

    private final Execution execution;
    private final DataView data;
    private final Key key = new Key();
    private final Record record = new Record();
    private final Key otherKey = new Key();
    private final Record otherRecord = new Record();
    private final ValuePart part = new ValuePart();
    private final FieldWindow fieldWindow = new FieldWindow(this);
    private StagedMessages messages = new StagedMessages();
    private final byte[] oneByte = new byte[1];
    private final OpenCollection collection;
    private final OpenCollection otherCollection;
    private final OpenTrees trees;
    private final OpenTrees otherTrees;
    private Key[] elementKeys = {new Key()};
    private final Key[] expectedKeys = new Key[Execution.PREFETCH_MAX];
    private final Key[] expectedMembers = new Key[Execution.PREFETCH_MAX];
    private final int[] expectedOffsets = new int[Execution.PREFETCH_MAX];
    private byte @Nullable [] expectedArray;
    private int expectedDatabase;
    private int expectedCount;
    private int expectedNext;
    private byte[] scratch = new byte[64];
    private int databaseCount = 16;
    private int maxValueSize = 512 * 1024 * 1024;
    private int keptValueSize = Integer.MAX_VALUE;
    private TypeSettings typeSettings = TypeSettings.USUAL;
    private KeyUses uses = _ -> null;
    private Request request = new Request();
    private ReplyWriter reply = new ReplyWriter();
    private int database;
    private @Nullable CurrentJob job;
    private long clockNanos;
    private long scriptBytes;
    private @Nullable NamedElements named;

    public Call(Execution execution) {
        this.execution = execution;
        this.data = execution.view();
        this.collection = new OpenCollection(data, elements());
        this.otherCollection = new OpenCollection(data, elements());
        this.trees = new OpenTrees(data, elements());
        this.otherTrees = new OpenTrees(data, elements());
        Arrays.setAll(expectedKeys, i -> new Key());
        Arrays.setAll(expectedMembers, i -> new Key());
    }

    /** Points this call at the next command. */
    public Call begin(Command command, Request request, ReplyWriter reply, int database) {
        this.named = command.elements();
        this.request = request;
        this.reply = reply;
        this.database = database;
        return this;
    }

    /** Says in which job the next commands run. */
    public void job(@Nullable CurrentJob current) {
        job = current;
    }

    public CurrentJob job() {
        return Objects.requireNonNull(job, "a command is run outside of a job");
    }

    public Caller caller() {
        return job().caller();
    }

    /** The connection that sent the command. A command that runs elsewhere has none, and fails. */
    public Session session() {
        Session session = job().session();
        if (session == null) {
            throw new CommandException("ERR this command has to run at the node of its client");
        }
        return session;
    }

    /** Has the commands that follow use another database: those of the script, the transaction or the connection. */
    public void select(int selected) {
        database = selected;
        Session session = job().session();
        if (session != null && !inScript()) {
            session.database(selected);
        }
    }

    /** The monotonic clock as it was when this was last asked for or set; a command's end is the next one's start. */
    public long clockNanos() {
        return clockNanos;
    }

    /** Reads the monotonic clock. */
    public void startClock() {
        clockNanos = System.nanoTime();
    }

    public void uses(KeyUses known) {
        uses = known;
    }

    public KeyUses uses() {
        return uses;
    }

    public DataView data() {
        return data;
    }

    /** For commands that use elements without an open collection. */
    public CollectionView elements() {
        return execution.elements();
    }

    /** For the path, and for commands that wait for replicas. Commands on data need only {@link #data}. */
    public Execution execution() {
        return execution;
    }

    public ReplyWriter reply() {
        return reply;
    }

    public Request request() {
        return request;
    }

    /** Whether a script has called the command. It must not wait then. */
    public boolean inScript() {
        return scriptBytes > 0;
    }

    /** Says how much memory the calling script has; 0 when no script calls. */
    public void inScript(long memoryBytes) {
        scriptBytes = memoryBytes;
    }

    /** Throws if a script has called the command, and cannot take a reply that needs so much memory. */
    public void checkReplySize(long bytes) {
        if (inScript() && bytes > scriptBytes) {
            throw new CommandFailure("ERR the reply is too large: a script may use " + scriptBytes + " bytes");
        }
    }

    /** Names what the command has done to the key in argument {@code index}, for keyspace notifications. */
    public void changed(KeyEvent event, int index) {
        if (messages.wants(event)) {
            messages.add(event, database, request.bytes(index));
        }
    }

    /** The same for a key of any database. */
    public void changed(KeyEvent event, Key of) {
        if (messages.wants(event)) {
            messages.add(event, of.database(), of.userKey());
        }
    }

    /** {@link #changed} for the removal of elements: {@link KeyEvent#DEL} follows if none is left. */
    public void removed(KeyEvent event, int index) {
        changed(event, index);
        if (messages.wants(KeyEvent.DEL) && !data.exists(key(index, new Key()))) {
            changed(KeyEvent.DEL, index);
        }
    }

    /** Has messages staged elsewhere: with the others of a suspended command. */
    public void messages(StagedMessages staged) {
        messages = staged;
    }

    public StagedMessages messages() {
        return messages;
    }

    /** Runs the handler of the command that has {@linkplain #begin begun}. */
    public void run(Command command) {
        if (messages.wantsEvents()) {
            ExistenceEvents.run(this, command);
        } else {
            command.handler().run(this);
        }
    }

    /** The database the client has selected. */
    public int database() {
        return database;
    }

    /** How many arguments, the command's name included. */
    public int count() {
        return request.count();
    }

    /** The internal key that argument {@code index} names in the selected database; overwritten by the next call. */
    public Key key(int index) {
        if (expectedCount > 0) {
            Key expected = expected(request.offset(index));
            if (expected != null && expected.userKeySize() == request.size(index)) {
                return expected;
            }
        }
        return key(index, key);
    }

    /** {@link #key(int)} into a key of the caller's. */
    public Key key(int index, Key into) {
        return key(database, index, into);
    }

    /**
     * Takes note of keys that the next commands will ask for: makes them internal keys, has what they hold brought
     * closer, and keeps them for {@link #key(int)}. Elements that they name first are brought closer, too, if the last
     * collection was one whose elements have records of their own.
     */
    public void expect(RequestPreview preview, int inDatabase, CommandTable commands) {
        int count = 0;
        int memberCount = 0;
        for (int i = 0; i < preview.count(); i++) {
            int size = preview.size(i);
            if (size <= Key.MAX_USER_KEY_SIZE) {
                expectedOffsets[count] = preview.offset(i);
                Key key = expectedKeys[count++].set(inDatabase, preview.array(), preview.offset(i), size);
                CollectionType type = collection.isLarge() ? elementType(preview, i, commands) : null;
                if (type != null) {
                    MemberKeys.set(
                            expectedMembers[memberCount++], key, type.id(), preview.array(), preview.secondOffset(i), preview.secondSize(i));
                }
            }
        }
        expectedArray = preview.array();
        expectedDatabase = inDatabase;
        expectedCount = count;
        expectedNext = 0;
        execution.prefetch(expectedKeys, count);
        if (memberCount > 0) {
            execution.prefetch(expectedMembers, memberCount);
        }
    }

    private static @Nullable CollectionType elementType(RequestPreview preview, int index, CommandTable commands) {
        return preview.secondSize(index) >= 0 && preview.size(index) + preview.secondSize(index) <= MemberKeys.MAX_SIZE
                ? commands.elementType(preview.array(), preview.nameOffset(index), preview.nameSize(index))
                : null;
    }

    /** The expected key that stands at {@code offset} of the request's array; null when that is another. */
    private @Nullable Key expected(int offset) {
        if (request.array() != expectedArray || database != expectedDatabase) {
            return null;
        }
        // Offsets ascend, as the commands come.
        while (expectedNext < expectedCount && expectedOffsets[expectedNext] < offset) {
            expectedNext++;
        }
        return expectedNext < expectedCount && expectedOffsets[expectedNext] == offset ? expectedKeys[expectedNext] : null;
    }

    /** Forgets what was expected: the bytes it was read from may change. */
    public void expectNothing() {
        expectedCount = 0;
        expectedArray = null;
    }

    /** The internal key that argument {@code index} names in {@code inDatabase}. */
    public Key key(int inDatabase, int index, Key into) {
        int size = request.size(index);
        checkKeySize(size);
        return into.set(inDatabase, request.array(), request.offset(index), size);
    }

    /**
     * Checks the sizes of the keys at {@code first}, {@code first + step}, …: for commands that write key after key.
     */
    public void checkKeys(int first, int step) {
        for (int i = first; i < request.count(); i += step) {
            checkKeySize(request.size(i));
        }
    }

    private static void checkKeySize(int size) {
        checkSize("key", size, Key.MAX_USER_KEY_SIZE);
    }

    public static void checkSize(String what, int size, int limit) {
        if (size > limit) {
            throw new CommandFailure("ERR " + what + " is too long: " + size + " bytes, the limit is " + limit);
        }
    }

    /** A second key, for commands on two; overwritten by the next handler that uses it. */
    public Key otherKey() {
        return otherKey;
    }

    /**
     * Reads a string; false when the key holds nothing.
     *
     * @throws CommandException {@link CommandException#WRONG_TYPE} when it holds something else
     */
    public boolean readString(Key of, Record into) {
        return readString(of, into, ValuePart.ALL);
    }

    /** The same of a part of the string; {@code into} may have more of it. */
    public boolean readString(Key of, Record into, ValuePart wanted) {
        boolean found = data.read(of, into, wanted);
        if (found && into.showsCollection()) {
            throw CommandException.WRONG_TYPE;
        }
        return found;
    }

    /**
     * {@link #readString} for a command that goes on to {@link #change} the string: {@code into} has all of it when it
     * {@linkplain #isRewritten is rewritten}.
     */
    public boolean readToChange(Key of, Record into) {
        return readString(of, into, part.bytes(0, MAX_REWRITTEN_BYTES - 1));
    }

    /** Whether a string of so many bytes is written anew when some of it changes. */
    public static boolean isRewritten(int size) {
        return size <= MAX_REWRITTEN_BYTES;
    }

    /**
     * Overwrites a part of a string, filling up with zero bytes as far as needed. Its expiry stays.
     *
     * @param read what {@link #readToChange} has found of it in the same exclusive stretch, or any part of it when that
     * is too long to be rewritten; null when the key holds nothing
     * @param size of the bytes
     */
    public void change(Key of, @Nullable Record read, int start, byte[] bytes, int offset, int size) {
        int before = read == null ? 0 : read.wholeValueSize();
        if ((long) start + size > before) {
            checkValueSize((long) start + size);
        }
        if (read != null && !isRewritten(before) || start - before > DataView.COPIED_AT_ONCE_MAX) {
            data.patch(of, read == null ? otherRecord.clear() : read, start, bytes, offset, size);
            return;
        }
        int after = Math.max(before, start + size);
        byte[] value = scratch(after);
        if (read != null) {
            System.arraycopy(read.valueArray(), read.valueOffset(), value, 0, before);
        }
        Arrays.fill(value, before, Math.max(before, start), (byte) 0);
        System.arraycopy(bytes, offset, value, start, size);
        data.write(of, value, 0, after, read == null ? 0 : read.expireAtMillis());
    }

    /** {@link #change} of a single byte. */
    public void change(Key of, @Nullable Record read, int start, int value) {
        oneByte[0] = (byte) value;
        change(of, read, start, oneByte, 0, 1);
    }

    public FieldWindow fieldWindow() {
        return fieldWindow;
    }

    /** A part of a value, to be said which; overwritten by the next handler that uses it. */
    public ValuePart part() {
        return part;
    }

    /**
     * Opens the collection at a key; false when there is none.
     *
     * @param into one of the two that a call has
     * @param of not to be changed before the command has ended
     * @throws CommandException {@link CommandException#WRONG_TYPE} when the key holds something else
     */
    public boolean open(OpenCollection into, Key of, CollectionType type) {
        return isFound(into.open(of, type));
    }

    /** The same of a list, a sorted set or a stream, at the key that an argument names. */
    public boolean open(OpenTree into, int index, OpenTree.Purpose purpose) {
        return isFound(into.open(key(index), purpose));
    }

    /** Opens for a change the first of the keys {@code [first, end)} that has elements. Returns which, or -1. */
    public int openFirstFilled(OpenTree into, int first, int end) {
        for (int index = first; index < end; index++) {
            if (open(into, index, OpenTree.Purpose.CHANGE) && into.size() > 0) {
                return index;
            }
            // Two nodes may have emptied it between them.
            into.commit();
        }
        return -1;
    }

    /** What lists, sorted sets and streams are opened with. */
    public OpenTrees trees() {
        return trees;
    }

    /** For the second key of a command. */
    public OpenTrees otherTrees() {
        return otherTrees;
    }

    /** Commits what has replaced the value of the key that an argument names, and answers its size. */
    public void store(OpenTree made, int index, KeyEvent event) {
        made.commit();
        if (made.size() > 0 || made.replacesAnything()) {
            changed(made.size() > 0 ? event : KeyEvent.DEL, index);
        }
        reply.integer(made.size());
    }

    private static boolean isFound(OpenCollection.Found found) {
        return switch (found) {
            case COLLECTION -> true;
            case NOTHING -> false;
            case ANOTHER_TYPE -> throw CommandException.WRONG_TYPE;
        };
    }

    /** Opens the collection at the key that argument 1 names, and reads the elements that the command names. */
    public boolean open(CollectionType type) {
        Key of = key(1);
        boolean found = open(collection, of, type);
        if (named != null && collection.isLarge() && named.count(request) > 1) {
            Key[] elements = elementKeys(named.count(request));
            int count = 0;
            for (int i = named.first(request); i < request.count(); i += named.step()) {
                if (of.userKeySize() + request.size(i) <= MemberKeys.MAX_SIZE) {
                    MemberKeys.set(elements[count++], of, type.id(), request.array(), request.offset(i), request.size(i));
                }
            }
            collection.expect(elements, count);
        }
        return found;
    }

    /** The collection that was opened; of the next command once that opens one. */
    public OpenCollection collection() {
        return collection;
    }

    /** A second one, for commands on two. */
    public OpenCollection otherCollection() {
        return otherCollection;
    }

    /** Whether the collection that was opened has the element that an argument names. */
    public boolean finds(int index) {
        return collection.find(request.array(), request.offset(index), request.size(index));
    }

    /** Checks that an element of a collection can have a name of that size. */
    public static void checkElement(Key of, int size) {
        if (of.userKeySize() + size > MemberKeys.MAX_SIZE) {
            throw new CommandFailure("ERR element is too long: key and element together have " + (of.userKeySize()
                    + size)
                    + " bytes, the limit is " + MemberKeys.MAX_SIZE);
        }
    }

    private Key[] elementKeys(int count) {
        Key[] keys = elementKeys;
        if (keys.length < count) {
            int before = keys.length;
            keys = Arrays.copyOf(keys, count);
            for (int i = before; i < count; i++) {
                keys[i] = new Key();
            }
            if (count <= MAX_KEPT_ELEMENT_KEYS) {
                elementKeys = keys;
            }
        }
        return keys;
    }

    /** A second record, for commands that look at two at a time. */
    public Record otherRecord() {
        return otherRecord;
    }

    /**
     * An array of at least {@code size} bytes to build a value in, of any content; overwritten by the next use. A large
     * one is not kept.
     */
    public byte[] scratch(int size) {
        if (size > MAX_KEPT_SCRATCH_BYTES) {
            return new byte[size];
        }
        if (scratch.length < size) {
            scratch = new byte[Math.max(size, Math.min(2 * scratch.length, MAX_KEPT_SCRATCH_BYTES))];
        }
        return scratch;
    }

    /** Sets what configuration decides: how many databases there are, and the longest value that a command may make. */
    public void limits(int databaseCount, int maxValueSize) {
        this.databaseCount = databaseCount;
        this.maxValueSize = maxValueSize;
    }

    public TypeSettings typeSettings() {
        return typeSettings;
    }

    public void typeSettings(TypeSettings settings) {
        typeSettings = settings;
    }

    /** Sets the bytes of the longest value that there is memory for. */
    public void keeps(int valueSize) {
        keptValueSize = valueSize;
    }

    /** Bytes that a command may allocate to find its answer. */
    public int scratchSizeMax() {
        return Math.min(maxValueSize, keptValueSize);
    }

    /**
     * For commands that make a value larger than any of their arguments.
     *
     * @throws CommandException when it would be too long
     */
    public void checkValueSize(long size) {
        if (size > maxValueSize) {
            throw new CommandException("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        }
        if (size > keptValueSize) {
            throw new CommandFailure("ERR a value of " + size
                    + " bytes cannot be kept: this server has memory for values of up to "
                    + keptValueSize + " bytes (see memory-limit)");
        }
    }

    /** Databases are 0 … {@code databaseCount() - 1}. */
    public int databaseCount() {
        return databaseCount;
    }

    /** Bytes of the longest value a command may make (Redis' {@code proto-max-bulk-len}). */
    public int maxValueSize() {
        return maxValueSize;
    }

    /** A record to read into; overwritten by the next handler that uses it. */
    public Record record() {
        return record;
    }

    /** A copy of argument {@code index}. */
    public byte[] bytes(int index) {
        return request.bytes(index);
    }

    /** Argument {@code index} as text. */
    public String text(int index) {
        return new String(request.array(), request.offset(index), request.size(index), StandardCharsets.UTF_8);
    }

    /** Argument {@code index} to be quoted in an error message: its first 128 bytes, as text. */
    public String quoted(int index) {
        int size = Math.min(request.size(index), MAX_QUOTED_BYTES);
        return new String(request.array(), request.offset(index), size, StandardCharsets.UTF_8);
    }

    /** Whether argument {@code index} is exactly {@code other}. */
    public boolean equal(int index, byte[] other) {
        int offset = request.offset(index);
        return Arrays.equals(request.array(), offset, offset + request.size(index), other, 0, other.length);
    }

    /**
     * Argument {@code index} as a 64-bit integer, as strict as Redis: no spaces, no plus sign, no leading zero.
     *
     * @throws CommandException {@link CommandException#NOT_AN_INTEGER}
     */
    public long integer(int index) {
        return Numbers.parseLong(request.array(), request.offset(index), request.size(index));
    }

    /** The same with a least value, and one error for all that is wrong. */
    public long integer(int index, long least, String error) {
        if (!Numbers.isLong(request.array(), request.offset(index), request.size(index)) || integer(index) < least) {
            throw new CommandException(error);
        }
        return integer(index);
    }

    /** Argument {@code index} as a double that is a number. */
    public double real(int index, CommandException otherwise) {
        double value = Doubles.parse(request.array(), request.offset(index), request.size(index));
        if (Double.isNaN(value)) {
            throw otherwise;
        }
        return value;
    }

    /** See {@link Request#is}. */
    public boolean is(int index, String upperCase) {
        return request.is(index, upperCase);
    }
}
