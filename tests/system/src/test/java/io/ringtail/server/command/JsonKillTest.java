package io.ringtail.server.command;

import io.ringtail.server.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server is killed after random commands on a document. {@code -Dringtail.kill.rounds=N} kills it more often. */
class JsonKillTest {
    @Test
    void aDocumentSurvivesKills(@TempDir Path directory) throws IOException {
        JsonModel model = new JsonModel("doc", JsonTest.seed());
        for (int round = 0; round <= Integer.getInteger("ringtail.kill.rounds", 1); round++) {
            try (ServerProcess server = ServerProcess.start(directory);
                    RespSocket client = new RespSocket(server.port())) {
                JsonTest.check(client, List.of(round == 0 ? model.restart() : model.whole()));
                JsonTest.checkRandomCommands(client, model, Integer.getInteger("ringtail.json.commands", 100));
                server.kill();
            }
        }
    }
}
