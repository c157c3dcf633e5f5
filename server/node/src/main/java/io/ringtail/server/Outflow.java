package io.ringtail.server;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Settings;
import io.ringtail.server.data.NodeFile;
import io.ringtail.server.feed.Feeds;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.psync.FollowerRuns;
import io.ringtail.server.psync.FollowerSetup;
import java.nio.file.Path;

/** What passes the changes of the cluster on from one node: feeds and followers. Made and closed by {@link Upkeep}. */
record Outflow(Feeds feeds, FollowerRuns followers) {

    static Outflow of(Services services, ClusterNode node, Survey survey, OwnCommands own) {
        NameMessages messages = new NameMessages(node);
        Path directory = Path.of(services.configuration().text(Settings.DATA_DIR));
        FollowerSetup setup = FollowerSetup.ofServer(directory, NodeFile.followerSettings(directory, node.selfId()));
        return new Outflow(
                new Feeds(services, node, messages, own, survey),
                new FollowerRuns(services, node, messages, own, survey, setup));
    }

    void close() {
        feeds.close();
        followers.close();
    }
}
