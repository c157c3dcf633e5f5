package io.ringtail.server.session;

/** The user of a session. It is an interface so that sessions know no commands. Safe for concurrent use. */
public interface Principal {
    String DEFAULT_NAME = "default";

    /** One character for each byte. */
    String name();

    /** False if the user may do everything. */
    boolean isRestricted();

    /** What the user may do now, as rules of {@code ACL SETUSER}. */
    String permissions();
}
