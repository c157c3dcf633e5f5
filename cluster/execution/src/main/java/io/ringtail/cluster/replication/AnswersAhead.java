package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.AnswerAhead;
import java.util.ArrayList;
import java.util.List;

/** The {@link AnswerAhead}s that travel in one round of a {@link Proposal}. Confined to its loop. */
final class AnswersAhead {
    private final List<AnswerAhead> answers = new ArrayList<>();

    /** Takes the answers whose commands have all their changes in the proposal. */
    void gather(long proposalId, List<Proposed> parts) {
        for (int i = 0; i < parts.size(); i++) {
            List<AnswerAhead> ofPart = parts.get(i).listener().answersAhead();
            for (int j = 0; j < ofPart.size(); j++) {
                if (ofPart.get(j).isCompletedBy(proposalId)) {
                    answers.add(ofPart.get(j));
                }
            }
        }
    }

    /**
     * The one replica whose clients wait; 0 if there are several, and {@code otherwise} if there is none. A node that is
     * no replica gets no proposal, and so cannot make the majority.
     */
    long soleMember(List<Long> replicas, long otherwise) {
        long soleId = 0;
        for (int i = 0; i < answers.size(); i++) {
            long memberId = answers.get(i).memberId();
            if (memberId != soleId && replicas.contains(memberId)) {
                if (soleId != 0) {
                    return 0;
                }
                soleId = memberId;
            }
        }
        return soleId == 0 ? otherwise : soleId;
    }

    MessageWriter appendTo(MessageWriter proposal, long memberId, Proposing shared) {
        for (int i = 0; i < answers.size(); i++) {
            if (answers.get(i).memberId() == memberId) {
                answers.get(i).appendTo(proposal, shared.answer, shared.at.node.selfId);
            }
        }
        return proposal;
    }

    /** A member has answered the proposal, or will not. */
    void heard(long memberId, boolean hasAccepted) {
        for (int i = 0; i < answers.size(); i++) {
            if (answers.get(i).memberId() == memberId) {
                answers.get(i).heard(hasAccepted);
            }
        }
    }

    /** No other members will get the proposal. */
    void sentOnlyTo(List<Long> members) {
        answers.stream().filter(each -> !members.contains(each.memberId())).forEach(each -> each.heard(false));
    }
}
