package io.ringtail.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Text of users steers no terminal and forges no line, whatever message or tool quotes it. */
class ControlCharactersTest {
    private static final String HOSTILE = "a\033[2J\u009b\r\n2030-01-01 forged";

    @Test
    void theLogEscapesMessagesAndExceptions() {
        LoggerContext context = new LoggerContext();
        Exception thrown = new IllegalStateException("outer", new IOException(HOSTILE));
        LoggingEvent event =
                new LoggingEvent("", context.getLogger("test"), Level.WARN, "got {}", thrown, new Object[] {HOSTILE});
        String text = new String(ServerLogging.encoder(context).encode(event), UTF_8);

        List<String> lines = text.lines().toList();
        assertThat(lines.getFirst()).endsWith("test: got a\\x1b[2J\\xc2\\x9b\\x0d\\x0a2030-01-01 forged");
        assertThat(lines.subList(1, lines.size())).allMatch(line -> line.startsWith("\t"));
        assertThat(text).contains("IOException: a\\x1b", "at io.ringtail").doesNotContain("\033", "\u009b", "\r");
    }

    @Test
    void theTerminalEscapesAllTextAndNoBytes() {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        PrintStream terminal = new Terminal(new PrintStream(shown, false, UTF_8));
        terminal.println("é\033");
        terminal.println(List.of("\033"));
        terminal.printf("%s%n", "\033");
        terminal.append('\033').append("\033");
        terminal.writeBytes(new byte[] {7});
        assertThat(shown.toString(UTF_8)).isEqualTo("é\\x1b\n[\\x1b]\n\\x1b\n\\x1b\\x1b\007");
    }
}
