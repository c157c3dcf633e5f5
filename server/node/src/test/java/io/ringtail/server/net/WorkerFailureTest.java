package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ringtail.server.Server;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.job.wiring.WorkerPool;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WorkerFailureTest {
    /** As one whose classes cannot be loaded any more. */
    private static final class BrokenLog extends AppenderBase<ILoggingEvent> {
        @Override
        public void doAppend(ILoggingEvent event) {
            throw new NoClassDefFoundError("the log's class");
        }

        @Override
        protected void append(ILoggingEvent event) {}
    }

    @Test
    void errorOfACommandIsAnsweredEvenIfItCannotBeLogged() throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        Logger log = (Logger) LoggerFactory.getLogger(WorkerPool.class);
        BrokenLog broken = new BrokenLog();
        try (Server server = new Server(configuration, new HeapData(), table -> {
            TestServer.addDataCommands(table);
            table.add("unloadable", 1, call -> {
                throw new NoClassDefFoundError("the command's class");
            }).flags(CommandFlag.WORKER);
        })) {
            int port = server.open();
            log.addAppender(broken);
            try (RawClient client = new RawClient(port)) {
                assertThat(client.ask("unloadable")).isEqualTo("-ERR internal error");
                assertThat(client.ask("ping")).isEqualTo("+PONG");
            }
        } finally {
            log.detachAppender(broken);
        }
    }
}
