package io.ringtail.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ringtail.engine.io.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StoreEventsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.ringtail.store");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void listenNoMore() {
        logger.detachAppender(log);
    }

    private List<String> errors() {
        return log.list.stream()
                .filter(event -> event.getLevel() == Level.ERROR)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void failureThatRepeatsIsLoggedOnceAMinute() {
        AtomicLong nanos = new AtomicLong(-5);
        StoreEvents events = new StoreEvents(nanos::get);
        for (int second = 0; second < 120; second++) {
            events.backgroundFailure("flush", new DiskFullException(Path.of("table"), "write"));
            events.backgroundFailure("compaction", new DiskFullException(Path.of("table"), "write"));
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }
        assertThat(errors()).hasSize(4);
        events.backgroundFailure("flush", new IOException("broken"));
        assertThat(errors()).hasSize(5).last().asString().contains("flush failed", "broken");
    }
}
