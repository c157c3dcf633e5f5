package io.ringtail.server.cli;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.ringtail.protocol.Printable;

/**
 * The form of an event in the log. A message may quote anything that a client or another node has sent, so it is made
 * {@link Printable} here, for all of them. Every line of a stack trace is indented: no text can pass for an event. Safe
 * for concurrent use.
 */
final class LogLayout extends PatternLayout {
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
