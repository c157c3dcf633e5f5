package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Notes how something that was asked for ended: what {@code meaning} makes of the reply, or why it did not go well.
 */
record Outcome(List<String> answers, Function<Reply, String> meaning) implements Consumer<Reply> {
    /** Of a write, which is {@code OK} unless it fails. */
    Outcome(List<String> answers) {
        this(answers, _ -> "OK");
    }

    @Override
    public void accept(Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            assertThat(failure.text()).doesNotContain("internal error");
            answers.add(failure.text());
        } else {
            answers.add(meaning.apply(reply));
        }
    }
}
