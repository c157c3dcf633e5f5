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

    private final Execution execution;
    private final DataView data;
    private final Key key = new Key();
    private final Record record = new Record();
    private final Key otherKey = new Key();
    private final Record otherRecord = new Record();
    private final ValuePart part = new ValuePart();
    private final FieldWindow fieldWindow = new FieldWindow(this);
    private StagedMessages messages = new StagedMessages();
    private final OpenCollection collection;
    private final OpenCollection otherCollection;
    private final OpenTrees trees;
    private final OpenTrees otherTrees;
    private final CommandLimits limits = new CommandLimits();
    private final StringEditor strings;
    private final ExpectedKeys expected;
    private final KeyRun keyRun;
    private Key[] elementKeys = {new Key()};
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
        this.expected = new ExpectedKeys(execution, collection);
        this.keyRun = new KeyRun(execution.ahead());
        this.strings = new StringEditor(data, limits);
    }

    /** Points this call at the next command. */
    public Call begin(Command command, Request request, ReplyWriter reply, int database) {
        this.named = command.elements();
        this.request = request;
        this.reply = reply;
        this.database = database;
        keyRun.clear();
        return this;
    }

    /** Lets go of the request, which may be large. The thread may not run another command for a long time. */
    public void end() {
        request = new Request();
    }

    /** Says in which job the next commands run. */
    public void job(@Nullable CurrentJob current) {
        job = current;
    }

    public CurrentJob job() {
        return Objects.requireNonNull(job, "a command is run outside of a job");
    }

    /** See {@link CurrentJob#isWoken}. */
    public boolean isWoken() {
        return job != null && job.isWoken();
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
        if (messages.admits(event)) {
            messages.add(event, database, request.bytes(index));
        }
    }

    /** The same for a key of any database. */
    public void changed(KeyEvent event, Key of) {
        if (messages.admits(event)) {
            messages.add(event, of.database(), of.userKey());
        }
    }

    /** The same for a type that Redis has as a module. Such events are of the class {@code d}. */
    public void changed(String moduleEvent, int index) {
        if (messages.wantsModuleEvents()) {
            messages.add(moduleEvent, database, request.bytes(index));
        }
    }

    /** Names the field of a hash in argument {@code index} as one that the next {@link #changed} is about. */
    public void changesField(int index) {
        if (messages.wantsFields()) {
            messages.nameField(request.bytes(index));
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
        Key known = expected.find(request, database, index);
        return known != null ? known : key(index, key);
    }

    /** {@link #key(int)} for a command that goes through all its keys in their order, {@code step} arguments apart. */
    public Key nextKey(int index, int step) {
        Key known = keyRun.take(request, database, index, step);
        return known != null ? known : key(index);
    }

    /** {@link #key(int)} into a key of the caller's. */
    public Key key(int index, Key into) {
        return key(database, index, into);
    }

    public ExpectedKeys expected() {
        return expected;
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
        return strings.read(of, into, ValuePart.ALL);
    }

    public StringEditor strings() {
        return strings;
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

    /** What trees are opened with. */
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
                if (collection.fits(request.size(i))) {
                    MemberKeys.set(
                            elements[count++], collection.key(), type.id(), request.array(), request.offset(i), request.size(i));
                }
            }
            collection.expect(elements, count);
            execution.ahead().prefetch(elements, Math.min(count, Execution.PREFETCH_MAX));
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

    public CommandLimits limits() {
        return limits;
    }

    public TypeSettings typeSettings() {
        return typeSettings;
    }

    public void typeSettings(TypeSettings settings) {
        typeSettings = settings;
    }

    /** Databases are 0 … {@code databaseCount() - 1}. */
    public int databaseCount() {
        return limits.databaseCount();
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

    /** {@link #integer(int)} with an error of its own for a number that is too small. */
    public long integerAtLeast(int index, long least, String error) {
        long value = integer(index);
        if (value < least) {
            throw new CommandException(error);
        }
        return value;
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
