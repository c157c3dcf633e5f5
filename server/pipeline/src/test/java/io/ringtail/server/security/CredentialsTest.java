package io.ringtail.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.SettingsReader;
import io.ringtail.server.session.Topic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CredentialsTest {
    @Test
    void theFormerSecretEndsWithItsGraceWhichARepeatedChangeDoesNotProlong() {
        Credential changed = new Credential(Credential.PASSWORD, 0, "old")
                .replacedBy("new", 1, 1000, 500)
                .replacedBy("new", 2, 1400, 500);
        assertThat(changed.previous()).isEqualTo("old");
        assertThat(changed.acceptsPrevious(1499)).isTrue();
        assertThat(changed.acceptsPrevious(1500)).isFalse();
    }

    @Test
    void havingNoSecretHasNoGrace() {
        assertThat(new Credential(Credential.PASSWORD, 0, "").replacedBy("new", 1, 0, 9).acceptsPrevious(1)).isFalse();
    }

    @Test
    void anEditedSettingCountsOnItsNodeUntilTheNextCommand() {
        Credentials edited = Credentials.NONE.startedWith(Map.of("u", "first"))
                .with(List.of(new Credential("u", 5, "commanded")), 5)
                .startedWith(Map.of("u", "edited"));
        assertThat(Credentials.decode(edited.encode()).get("u").text()).isEqualTo("edited");
        assertThat(edited.shared().values()).extracting(Credential::text).containsExactly("commanded");
        Credential next = new Credential("u", edited.nextVersion(0), "again");
        assertThat(edited.with(List.of(next), 0).get("u")).isEqualTo(next);
    }

    @Test
    void nopassInAUserLineDoesNotTakeRequirepassAway() throws IOException {
        Configuration configuration = new Configuration();
        SettingsReader reader = new SettingsReader(configuration);
        reader.text("redis.conf", Topic.bytes("requirepass a\nuser default on nopass ~* &* +@all\n"));
        reader.finish();
        assertThat(new ConfiguredUsers(configuration, new CommandTable()).read())
                .containsEntry("default", "on #" + User.hash(Topic.bytes("a")) + " ~* &* +@all");
    }
}
