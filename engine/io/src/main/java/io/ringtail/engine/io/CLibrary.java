package io.ringtail.engine.io;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/** Finds functions of the C library. */
public final class CLibrary {
    private CLibrary() {}

    /** The function of that name; null where there is none, and in a JVM that denies native access. */
    @SuppressWarnings("restricted") // where it is denied, callers do without
    public static @Nullable MethodHandle find(String name, FunctionDescriptor type, Linker.Option... options) {
        try {
            Linker linker = Linker.nativeLinker();
            return linker.defaultLookup().find(name)
                    .map(address -> linker.downcallHandle(address, type, options))
                    .orElse(null);
        } catch (UnsupportedOperationException | IllegalCallerException e) {
            return null;
        }
    }
}
