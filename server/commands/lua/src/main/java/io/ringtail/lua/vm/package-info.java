/**
 * The language: values, tables, and a machine that runs Lua 5.1 instructions within a budget of steps and memory.
 * LuaJ compiles the source; {@code docs/decisions.md} says why LuaJ does not also run it.
 *
 * <p>A value is null, a {@code Boolean}, a {@code Double}, a {@code String} with one character for each byte, or a
 * {@link io.ringtail.lua.vm.HeapObject}. Only {@link io.ringtail.lua.vm.LuaError} is ever caught on behalf of a script,
 * so every other exception ends the run. All objects but {@code Code} are confined to the thread of their machine.
 *
 * <p>Imports nothing else of Ringtail. Start reading at {@link io.ringtail.lua.vm.Machine}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.lua.vm;

import org.jspecify.annotations.NullMarked;
