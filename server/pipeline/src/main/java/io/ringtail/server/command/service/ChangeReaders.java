package io.ringtail.server.command.service;

import java.util.List;
import java.util.function.Supplier;

/**
 * What the rest of the server knows of the feeds that this node runs, and of its followers. Safe for concurrent use.
 */
public final class ChangeReaders {

    /**
     * @param behindMillis the age of the oldest write that may still be missing in the stream
     * @param obstacle why the feed is held up; empty if it is not
     */
    public record FeedFigures(String name, String state, long behindMillis, String obstacle) {}

    /**
     * @param behindMillis the age of the oldest write that the follower may lack
     * @param leftOut keys and indexes that it cannot be given, wholly or in part
     */
    public record FollowerFigures(String address, String state, long offset, long behindMillis, long leftOut) {}

    /** Asks the followers of this node. */
    public interface FollowerSource {
        /** @param mayWait whether the members may be asked for their last writes. Otherwise no follower is at 0 */
        List<FollowerFigures> figures(boolean mayWait);
    }

    private volatile Supplier<List<FeedFigures>> feeds = List::of;
    private volatile FollowerSource followers = _ -> List.of();

    public void tellFeeds(Supplier<List<FeedFigures>> source) {
        feeds = source;
    }

    public void tellFollowers(FollowerSource source) {
        followers = source;
    }

    public List<FeedFigures> feeds() {
        return feeds.get();
    }

    /** See {@link FollowerSource#figures}. */
    public List<FollowerFigures> followers(boolean mayWait) {
        return followers.figures(mayWait);
    }
}
