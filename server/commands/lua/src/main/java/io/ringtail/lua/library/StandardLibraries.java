package io.ringtail.lua.library;

import io.ringtail.lua.vm.Budget;
import io.ringtail.lua.vm.Builtins;
import io.ringtail.lua.vm.Machine;
import io.ringtail.lua.vm.Table;
import io.ringtail.lua.vm.Userdata;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The read-only libraries of one machine. */
public final class StandardLibraries {
    /** Where {@code os.clock} is 0. It is one for all threads, so that two runs can compare their readings. */
    private static final long START_NANOS = System.nanoTime();

    private final Budget budget;
    private final MathLibrary math;
    private final JsonLibrary json;
    private final Map<String, Table> tables = new LinkedHashMap<>();

    public StandardLibraries(Machine machine, LongSupplier seeds) {
        budget = machine.budget();
        math = new MathLibrary(seeds);
        json = new JsonLibrary(new Userdata(budget));
        tables.put("coroutine", CoroutineLibrary.create(budget));
        tables.put("table", TableLibrary.create(budget));
        tables.put("string", StringLibrary.create(budget));
        tables.put("math", math.create(budget));
        tables.put("cjson", json.create(budget));
        tables.put("struct", StructLibrary.create(budget));
        tables.put("cmsgpack", MessagePackLibrary.create(budget));
        tables.put("bit", BitLibrary.create(budget));
        tables.put("os", new Builtins(new Table(budget)).define("clock", _ -> (System.nanoTime() - START_NANOS) / 1000 / 1e6).table());
        tables.values().forEach(Table::freeze);
        machine.operators().stringMetatable(Table.of(budget, "__index", tables.get("string")).freeze());
    }

    /** A writable table with the basic functions and all libraries. */
    public Table newGlobals() {
        Table globals = BasicFunctions.create(budget);
        ChunkFunctions.addTo(globals);
        tables.forEach(globals::set);
        return globals;
    }

    /** Forgets the seed and the settings that a run has chosen. */
    public void reset() {
        math.reset();
        json.reset();
    }
}
