package io.ringtail.cluster.register;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code topology} of a node's data directory: its {@link RegisterState}, whole;
 * {@code docs/formats/topology.md} has the bytes. A node does not start with a damaged one: if it forgot what it has
 * promised, it could help to decide one epoch twice.
 *
 * <p>Created by membership at start. Confined to the control loop.
 */
public final class TopologyFile {
    public static final String NAME = "topology";
    static final String FILE_TYPE = "RTOP";

    private final RegisterFile file;
    private final long memberId;

    /** @param memberId whose file it is, the id of the store in the same directory */
    public TopologyFile(FileSystem files, Path directory, long memberId) {
        this.file = new RegisterFile(files, directory, NAME, FILE_TYPE);
        this.memberId = memberId;
    }

    /**
     * What the file says; empty when there is none. A leftover of an interrupted change is deleted.
     *
     * @throws CorruptionException when the file is damaged, or another node's
     */
    public Optional<RegisterState> load() throws IOException {
        RegisterFile.Content<RegisterState> content = file.load(memberId, TopologyFile::readState).orElse(null);
        if (content == null) {
            return Optional.empty();
        }
        long epoch = content.value().decided().epoch();
        if (content.fileId() != epoch) {
            throw new CorruptionException(
                    file.path(), 0, "file id " + content.fileId() + " in the file of epoch " + epoch);
        }
        return Optional.of(content.value());
    }

    /**
     * The other members that the node of a directory knew of when it last ran, none when it was no member. For what has
     * to be guessed before the directory is opened: nothing is changed there, and nothing promised.
     *
     * @throws CorruptionException when the file is damaged
     */
    public static List<Member> othersBefore(FileSystem files, Path directory) throws IOException {
        return new TopologyFile(files, directory, 0).file.read(TopologyFile::readState).stream()
                .flatMap(content -> content.value().decided().members().stream()
                        .filter(member -> member.id() != content.memberId()))
                .toList();
    }

    /**
     * Whether the node of a directory has learnt that it is no member any more. Changes nothing there.
     *
     * @throws CorruptionException when the file is damaged
     */
    public static boolean tellsOfRemoval(FileSystem files, Path directory) throws IOException {
        return new TopologyFile(files, directory, 0)
                .file
                .read(TopologyFile::readState)
                .filter(content -> content.value().decided().shutsOut(content.memberId()))
                .isPresent();
    }

    /** Makes {@code state} what a restart will find. When this throws, it will find that or what was there before. */
    public void save(RegisterState state) throws IOException {
        file.save(memberId, state.decided().epoch(), out -> {
            TopologyCodec.write(out, state.decided());
            state.promised().write(out);
            out.writeBoolean(state.isFrozen());
            state.acceptedBallot().write(out);
            Topology accepted = state.accepted();
            if (accepted != null) {
                TopologyCodec.write(out, accepted);
            }
        });
    }

    /** Whether nobody knows which state a restart would find. */
    public boolean isUncertain() {
        return file.isUncertain();
    }

    /** This node's vote on the first topology of a cluster, which lies beside this file. */
    public BootstrapAcceptor bootstrapAcceptor() throws IOException {
        return new BootstrapAcceptor(file.sibling("bootstrap", "RBOO"), memberId);
    }

    private static RegisterState readState(MessageReader in) {
        Topology decided = TopologyCodec.read(in);
        Ballot promised = Ballot.read(in);
        boolean isFrozen = in.readBoolean();
        Ballot acceptedBallot = Ballot.read(in);
        Topology accepted = acceptedBallot.equals(Ballot.NONE) ? null : TopologyCodec.read(in);
        return new RegisterState(decided, promised, acceptedBallot, accepted, isFrozen);
    }
}
