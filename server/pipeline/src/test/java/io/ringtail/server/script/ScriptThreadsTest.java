package io.ringtail.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.Request;
import io.ringtail.server.config.Configuration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ScriptThreadsTest {
    private record SlowToEnd(Request request, boolean isFunction, long elapsedMillis, AtomicBoolean aborted)
            implements ScriptThreads.Running {
        @Override
        public void abort(String error) {
            aborted.set(true);
        }

        @Override
        public boolean isAborted() {
            return aborted.get();
        }
    }

    @Test
    void nobodyIsBusyOnceTheScriptIsKilled() {
        Configuration configuration = new Configuration();
        configuration.start("busy-reply-threshold", "10");
        ScriptThreads threads = new ScriptThreads(configuration);
        assertThat(threads.enter(new SlowToEnd(new Request(), false, 20, new AtomicBoolean()))).isTrue();
        assertThat(threads.busyError()).startsWith("BUSY");

        assertThat(threads.kill(false)).isTrue();

        assertThat(threads.busyError()).isNull();
    }
}
