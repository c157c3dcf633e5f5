package io.ringtail.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class TroubleLogTest {
    @Test
    void reasonsThatTakeTurnsAreLoggedOnceUntilTheTroubleIsOver() {
        Logger logger = (Logger) LoggerFactory.getLogger(TroubleLogTest.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        TroubleLog log = new TroubleLog(logger);

        for (int attempt = 0; attempt < 2; attempt++) {
            log.warn("a", "no route");
            log.warn("a", "no answer");
        }
        log.isOver("a");
        log.warn("a", "no route");

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .containsExactly("a: no route", "a: no answer", "a: no route");
    }

    @Test
    void causeWithoutAMessageIsNamed() {
        // Netty adds the address to the message that the exception does not have.
        assertThat(Causes.text(new NoRouteToHostException("null: /127.0.0.1:1")))
                .isEqualTo("there is no route to the host");
        assertThat(Causes.text(new ClosedChannelException())).isEqualTo("the connection was closed");
        assertThat(Causes.text(new IOException())).isEqualTo("IOException");
        assertThat(Causes.text(new ConnectException("finishConnect(..) failed: Connection refused: /127.0.0.1:1")))
                .isEqualTo("Connection refused");
    }
}
