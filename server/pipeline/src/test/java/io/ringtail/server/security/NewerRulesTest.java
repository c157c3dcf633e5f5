package io.ringtail.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.config.Configuration;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules that were written for a newer Redis or Valkey. */
class NewerRulesTest {
    private final CommandTable table = table("get", "select", "flushall");

    private static CommandTable table(String... names) {
        CommandTable table = new CommandTable();
        for (String name : names) {
            table.add(name, -1, _ -> {});
        }
        table.container("client").subcommand("kill", -1, _ -> {});
        return table.freeze();
    }

    private String byCommand(String rules) {
        return new UserRules(table, false).with(UserRules.words(rules)).user().text();
    }

    private String byLine(String rules) throws IOException {
        Configuration configuration = new Configuration();
        configuration.users(List.of(UserRules.words("app " + rules)));
        return Objects.requireNonNull(
                new ConfiguredUsers(configuration, table).read().get("app"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-msetex",
                "-client|capa",
                "-commandlog",
                "-hotkeys|start",
                "-@array",
                "-@json +json.get",
                "-ft.search -vadd -arset"
            })
    void namesOfTodaysServersAreTakenAndKept(String rules) throws IOException {
        assertThat(byCommand("+@all " + rules)).endsWith("+@all " + rules).isEqualTo(byLine("+@all " + rules));
    }

    @Test
    void alldbsIsLeftOutOfTheTextThatOlderNodesRead() throws IOException {
        String plain = byCommand("on ~* +@all (+get)");
        assertThat(byCommand("on ~* alldbs +@all (alldbs +get)")).isEqualTo(plain);
        assertThat(byLine("on ~* resetdbs db=1 ALLDBS allindexes +@all (+get)")).isEqualTo(plain);
    }

    @Test
    void unknownNameIsTakenFromAFileAndHoldsWhenItsCommandComes() throws IOException {
        String text = byLine("on ~* &* +@all -teleport -client|teleport -@quantum");
        assertThat(text).endsWith("+@all -teleport -client|teleport -@quantum");
        assertThat(UserRules.parse(table, text).isRestricted()).isFalse();
        assertThat(UserRules.parse(table("get", "teleport"), text).isRestricted())
                .isTrue();
        assertThatThrownBy(() -> byCommand("-teleport")).hasMessageContaining("Unknown command");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        db=0,;         Syntax error
        db=-1;         out of range
        -flushal;      did you mean 'flushall'
        -client|kil;   did you mean 'client|kill'
        -@dangerus;    did you mean '@dangerous'
        -@al;          did you mean '@all'
        -select|other; Unknown command
        -get,-select;  Unknown command
        allkey;        Syntax error
        allowlist;     Syntax error
        readonly;      Syntax error
        ip=10.0.0.1;   Syntax error
        """)
    void ruleThatWouldLeaveTooMuchAllowedIsRefused(String rules, String reason) {
        assertThatIOException().isThrownBy(() -> byLine("on +@all " + rules)).withMessageContaining(reason);
        assertThatThrownBy(() -> byCommand("on +@all " + rules)).hasMessageStartingWith("ERR");
    }
}
