package io.ringtail.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ServerJvmTest {
    @Test
    void theUsersOptionsOverrideTheHeapAndTheCollector() {
        ServerJvm jvm = ServerJvm.likeThisOne(false, List.of("-Xmx3g", "-XX:+UseZGC", "-Dname=value"));
        assertThat(jvm.command(List.of(), "128mb", List.of()))
                .containsSubsequence("-Xmx256m", "-Xmx3g", "-XX:+UseZGC", "-Dname=value", "-cp")
                .doesNotContain("-XX:+UseSerialGC", "-Xmn48m");
    }
}
