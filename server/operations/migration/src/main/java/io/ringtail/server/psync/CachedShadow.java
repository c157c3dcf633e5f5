package io.ringtail.server.psync;

/** The shadow of a collection or of a string. Confined to the follower's thread. */
interface CachedShadow {
    void free();
}
