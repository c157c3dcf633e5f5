package io.ringtail.server.script;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.view.Pause;
import io.ringtail.lua.Interpreter;
import io.ringtail.lua.Script;
import io.ringtail.lua.ScriptException;
import io.ringtail.lua.ScriptFlag;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.session.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One server's scripts, function libraries and threads for them, as commands use them. Safe for concurrent use. */
public final class Scripts {
    /** Of one script or library. */
    public static final int CODE_BYTES_MAX = 4 << 20;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final Set<String> DEBUG_COMMANDS =
            Set.of("debug|protocol", "debug|sleep", "debug|object", "client|list");

    private final ScriptCache cache;
    private final Libraries libraries;
    private final ScriptThreads threads;
    private final long memoryBytes;
    private final String redisVersion;
    private volatile long timeLimitMillis;
    private volatile boolean isWarm;
    private volatile boolean ignoresTime;
    private volatile boolean allowsDebug;

    /** There from the first loop on, if the data are those of a node. */
    private volatile @Nullable ScriptExchange exchange;

    public Scripts(Configuration configuration, SmallFile storage, WallClock clock) {
        memoryBytes = Math.min(configuration.number(Settings.SCRIPT_MEMORY_LIMIT), HEAP_BYTES / 12);
        redisVersion = configuration.text(Settings.REDIS_VERSION);
        cache = new ScriptCache(Math.min(HEAP_BYTES / 32, 32 << 20), clock, name -> announce(false, name));
        libraries = new Libraries(storage, this::newInterpreter, name -> announce(true, name));
        threads = new ScriptThreads(configuration);
        configuration.whenChanged(
                Settings.SCRIPT_TIME_LIMIT, now -> timeLimitMillis = now.number(Settings.SCRIPT_TIME_LIMIT));
    }

    /** Called once for each event loop, before the node starts. */
    public void openLoop(@Nullable DataLoop links) {
        if (links != null) {
            ScriptExchange shared = exchange == null ? new ScriptExchange(this, links) : exchange;
            exchange = shared;
            links.serve(MessageType.SCRIPTS, (from, id, in) -> shared.request(links.loop(), from, id, in));
        }
    }

    /** Loads the libraries of the data directory, before the node starts. */
    public void open() throws IOException {
        libraries.open();
    }

    public ScriptCache cache() {
        return cache;
    }

    public Libraries libraries() {
        return libraries;
    }

    public ScriptThreads threads() {
        return threads;
    }

    /** What the values of one script may take. */
    public long memoryBytes() {
        return memoryBytes;
    }

    public long timeLimitMillis() {
        return timeLimitMillis;
    }

    /**
     * A simulation calls this before it opens loops, because its runs must not depend on the speed of the processor. A
     * script then leaves its event loop for the steps that it takes, and never for their time.
     */
    public void simulate(ScriptScheduler scheduler) {
        threads.scheduler(scheduler);
        ignoresTime = true;
        isWarm = true;
    }

    public QuickBudget newQuickBudget() {
        return ignoresTime ? QuickBudget.unlimited() : new QuickBudget();
    }

    public Interpreter newInterpreter() {
        Interpreter made = new Interpreter(memoryBytes, redisVersion);
        isWarm = true;
        return made;
    }

    /** Whether an event loop may make an interpreter. The first one loads classes for too long. */
    public boolean isWarm() {
        return isWarm;
    }

    public static void checkCodeSize(long size) {
        if (size > CODE_BYTES_MAX) {
            throw new CommandFailure("ERR the code is too long: " + size + " bytes, the limit is " + CODE_BYTES_MAX);
        }
    }

    /** Whether scripts may call a command. What could not be taken back is refused: a script may start again. */
    public boolean mayCall(Command command) {
        boolean isDenied = command.has(CommandFlag.NOSCRIPT)
                || command.has(CommandFlag.ADMIN)
                || command.has(CommandFlag.CONNECTION)
                || command.has(CommandFlag.NO_MULTI)
                || command.has(CommandFlag.TRACES);
        return !isDenied || (allowsDebug && DEBUG_COMMANDS.contains(command.fullName()));
    }

    /** Whether a request runs a script or a function that is flagged {@code no-writes}. */
    public boolean declaresNoWrites(Command command, Request request) {
        if (!command.has(CommandFlag.SCRIPT) || request.size(1) > CODE_BYTES_MAX) {
            return false;
        }
        if (command.name().startsWith("fcall")) {
            Libraries.Callable found = libraries.find(nameIn(request));
            return found != null && found.function().flags().contains(ScriptFlag.NO_WRITES);
        }
        if (command.name().startsWith("evalsha")) {
            Script found = cache.find(nameIn(request));
            return found != null && found.flags().contains(ScriptFlag.NO_WRITES);
        }
        try {
            return Script.flags(request.array(), request.offset(1), request.size(1)).contains(ScriptFlag.NO_WRITES);
        } catch (ScriptException e) {
            // The client gets this error when the command runs.
            return false;
        }
    }

    private static String nameIn(Request request) {
        return new String(request.array(), request.offset(1), request.size(1), StandardCharsets.UTF_8);
    }

    /** {@code DEBUG SET-DISABLE-DENY-SCRIPTS}. */
    public void allowDebug(boolean isSo) {
        allowsDebug = isSo;
    }

    // ---- other nodes

    private void announce(boolean isLibrary, String name) {
        if (exchange != null) {
            exchange.announcer.changed(new ScriptExchange.Name(isLibrary, name));
        }
    }

    /** Has a command wait while this node may lack code that the others have. */
    public void awaitOthersCode() {
        if (exchange != null && exchange.isLearning()) {
            throw Pause.BUSY.restart();
        }
    }

    /** Has the reply, and the client's next script, wait until the other nodes know what a command has changed. */
    public void replyWhenAnnounced(Call call) {
        ScriptExchange others = exchange;
        if (others == null || !call.execution().isDistributed()) {
            return;
        }
        if (!call.execution().mayBlock()) {
            Session client = call.job().session();
            AtomicInteger unannounced = client == null ? new AtomicInteger() : client.unannouncedScripts();
            Runnable release = call.job().holdReply();
            unannounced.incrementAndGet();
            others.announcer.whenTold(_ -> {
                unannounced.decrementAndGet();
                release.run();
            });
            return;
        }
        CompletableFuture<Boolean> isTold = new CompletableFuture<>();
        others.announcer.whenTold(isTold::complete);
        if (!await(isTold, others)) {
            throw new CommandException("TIMEOUT the change is made here, but not every node has confirmed it yet");
        }
    }

    /** Kills the long functions, or the other long scripts, of all nodes; whether there was one. On a worker. */
    public boolean kill(boolean functions) {
        boolean hasKilled = threads.kill(functions);
        ScriptExchange others = exchange;
        if (others != null) {
            for (CompletableFuture<Boolean> answer : others.kill(functions)) {
                hasKilled |= await(answer, others);
            }
        }
        return hasKilled;
    }

    private static boolean await(CompletableFuture<Boolean> answer, ScriptExchange others) {
        try {
            return answer.get(2L * others.timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
