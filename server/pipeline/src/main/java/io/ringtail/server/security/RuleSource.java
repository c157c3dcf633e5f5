package io.ringtail.server.security;

/** Where rules come from. That decides what becomes of a name which this version does not know. */
enum RuleSource {
    /** {@code ACL SETUSER}. Its client reads an error, so only names that some Redis or Valkey has are taken. */
    COMMAND,

    /** A {@code user} line or the {@code aclfile}, perhaps of a later Redis. Any name is taken but a misspelt one. */
    SETTINGS,

    /** A {@link User#text}, which a later Ringtail may have written. Any name is taken. */
    STORED
}
