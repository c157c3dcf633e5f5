/**
 * Lua 5.1 as Redis has it: scripts and function libraries. Knows no commands and no data.
 *
 * <p>A thread that runs scripts has one {@link io.ringtail.lua.Interpreter}. All threads share
 * {@link io.ringtail.lua.Script} and {@link io.ringtail.lua.Library} objects, which carry their compiled code. The
 * server keeps these by digest and by name. To flush one, the server forgets the object.
 *
 * <pre>{@code
 * Script script = Script.of(body);                       // digest and flags; keep it under script.sha()
 * interpreter.compile(script, host);                     // SCRIPT LOAD; otherwise the first run compiles
 * interpreter.run(script, request, 3, keyCount, host, reply);                  // EVAL, EVALSHA
 *
 * Library library = interpreter.load(code, host);        // FUNCTION LOAD; library.functions() lists what it has
 * interpreter.call(library, function, request, 3, keyCount, host, reply);      // FCALL
 * }</pre>
 *
 * <p>A run ends in one of three ways:
 *
 * <ol>
 *   <li>The script returns. One reply has been written, in the protocol version of the writer. The method returns
 *       null, or the text of that reply if the script returned an error.
 *   <li>The script fails, or does not compile. Nothing has been written, and the message of a
 *       {@link io.ringtail.lua.ScriptException} is the whole error reply. Redis keeps what such a script has changed.
 *   <li>The {@link io.ringtail.lua.Host} or the writer throws. Nothing has been written, the script cannot catch the
 *       exception, and the caller gets the same object. The interpreter is ready for the next run.
 * </ol>
 *
 * <p>The server checks the number of keys, enforces {@link io.ringtail.lua.ScriptFlag flags}, refuses commands that
 * scripts may not call, and finds names that two libraries use.
 *
 * <p>May import {@code protocol}, {@code lua.vm} and {@code lua.library}. Start reading at {@code Interpreter}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.lua;

import org.jspecify.annotations.NullMarked;
