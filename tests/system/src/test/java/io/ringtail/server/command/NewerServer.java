package io.ringtail.server.command;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** The servers that are the references for commands that came after Redis 7.4. Immutable. */
enum NewerServer {
    REDIS_8_8("RINGTAIL_REDIS_8_8", 'R'),
    VALKEY_9_1("RINGTAIL_VALKEY_9_1", 'V');

    private final String variable;
    private final char letter;

    NewerServer(String variable, char letter) {
        this.variable = variable;
        this.letter = letter;
    }

    /** Marks the templates of commands that this server has. */
    char letter() {
        return letter;
    }

    /** Starts the program that the environment variable names. Without the variable, the test is skipped. */
    RealRedis start(Path directory) throws IOException, InterruptedException {
        String program = System.getenv().getOrDefault(variable, "");
        Assumptions.assumeFalse(program.isEmpty(), variable + " does not name a server to compare with");
        return RealRedis.start(directory, Path.of(program));
    }
}
