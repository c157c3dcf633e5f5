package io.ringtail.lua.vm;

/**
 * Adds functions that are written in Java to a table.
 */
public record Builtins(Table table) {
    public Builtins define(String name, Builtin.Body body) {
        table.set(name, new Builtin(table.budget, body));
        return this;
    }
}
