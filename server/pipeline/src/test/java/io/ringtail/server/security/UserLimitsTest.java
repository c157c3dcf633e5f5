package io.ringtail.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.tls.Tls;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserLimitsTest {
    @Test
    void olderMembersAreSentNoLimit() throws IOException {
        CommandTable open = new CommandTable();
        open.container("acl").subcommand("setuser", -3, _ -> {});
        CommandTable table = open.freeze();
        Configuration configuration = new Configuration();
        Accounts accounts = new Accounts(new Sessions(), table);
        NodePasswords passwords = new NodePasswords(configuration, table, accounts, new Tls(configuration));
        Users users =
                new Users(configuration, table, accounts, SmallFile.NONE, _ -> {}, passwords, version -> version <= 12);

        assertThatThrownBy(() -> users.set("app", List.of("maxrate=1"))).hasMessageEndingWith("upgrade it first");
        assertThatThrownBy(() -> users.set("app", List.of("maxclients=1"))).hasMessageEndingWith("upgrade it first");
        users.set("app", List.of("on", "maxclients=0", "maxrate=0"));
        assertThat(users.credentials().get("app").text()).isEqualTo("on resetchannels -@all");
    }
}
