package io.ringtail.server.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.ringtail.protocol.Printable;
import org.slf4j.Logger;

/**
 * Logback as servers use it: lines on the console. The code here replaces a configuration file, because reading one
 * takes a tenth of a server's start. The setting {@code loglevel} gives the level and can be changed while the server
 * runs.
 *
 * <p>SLF4J makes the only instance with the first logger, because {@link Main#logAsServersDo} has named this class.
 */
public final class ServerLogging extends LogbackServiceProvider {
    @Override
    public void initialize() {
        LoggerContext context = (LoggerContext) getLoggerFactory();
        context.setName("default");
        context.setMDCAdapter(getMDCAdapter());
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName("console");
        console.setEncoder(encoder(context));
        console.start();
        context.getLogger("io.netty").setLevel(Level.WARN);
        context.getLogger("net.openhft").setLevel(Level.WARN);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(console);
        context.start();
    }

    /** The form of a line, on the console and in {@code logfile}. */
    static Encoder<ILoggingEvent> encoder(LoggerContext context) {
        LogLayout layout = new LogLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }

    /**
     * The form of an event in the log. A message may quote anything that a client or another node has sent, so it is
     * made {@link Printable} here, for all of them. Every line of a stack trace is indented: no text can pass for an
     * event. Safe for concurrent use.
     */
    private static final class LogLayout extends PatternLayout {
        LogLayout() {
            setPattern("%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %thread %logger{0}: %msg%nopex");
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            StringBuilder text = new StringBuilder(Printable.line(super.doLayout(event))).append('\n');
            IThrowableProxy thrown = event.getThrowableProxy();
            if (thrown != null) {
                for (String line :
                        Printable.lines(ThrowableProxyUtil.asString(thrown)).lines().toList()) {
                    text.append('\t').append(line).append('\n');
                }
            }
            return text.toString();
        }
    }
}
