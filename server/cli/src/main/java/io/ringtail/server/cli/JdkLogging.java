package io.ringtail.server.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Sends the warnings of {@code java.util.logging}, which Lucene uses, to the server's log. They would go to standard
 * error otherwise. The JDK makes the only instance when something first uses its logging, so a start pays nothing.
 */
public final class JdkLogging {
    /** Lucene would advise the JDK's vector module, but distances are computed by Ringtail's own code. */
    private static final String CONFIGURATION = """
        handlers = %s
        .level = WARNING
        org.apache.lucene.internal.vectorization.level = SEVERE
        """;

    public JdkLogging() throws IOException {
        byte[] text = CONFIGURATION.formatted(Bridge.class.getName()).getBytes(US_ASCII);
        LogManager.getLogManager().readConfiguration(new ByteArrayInputStream(text));
    }

    /** Has the JDK use this class, unless the operator has configured its logging. */
    static void install() {
        if (System.getProperty("java.util.logging.config.file") == null) {
            System.getProperties().putIfAbsent("java.util.logging.config.class", JdkLogging.class.getName());
        }
    }

    /** Passes records on to SLF4J. Safe for concurrent use. */
    public static final class Bridge extends Handler {
        private final Formatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord record) {
            var logger = LoggerFactory.getLogger(String.valueOf(record.getLoggerName()));
            var event = record.getLevel().equals(Level.SEVERE) ? logger.atError() : logger.atWarn();
            event.setCause(record.getThrown()).log(formatter.formatMessage(record));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
