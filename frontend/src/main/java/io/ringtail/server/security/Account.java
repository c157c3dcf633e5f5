package io.ringtail.server.security;

import io.ringtail.server.session.Principal;

/** A user over time. Sessions hold it, so a change applies to their next command. Safe for concurrent use. */
public final class Account implements Principal {
    private final String name;
    private volatile User user;
    private volatile boolean isRestricted;

    Account(String name, User user) {
        this.name = name;
        this.user = user;
        isRestricted = user.isRestricted();
    }

    public User user() {
        return user;
    }

    void user(User changed) {
        user = changed;
        isRestricted = changed.isRestricted();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isRestricted() {
        return isRestricted;
    }

    @Override
    public String permissions() {
        return user.permissions();
    }
}
