package io.ringtail.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ringtail.protocol.client.BlockingClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** This module's tests have the class path of a program that has not asked for search. */
final class WithoutLuceneTest {
    private static final int ANSWER_MILLIS = 300_000;

    @Test
    void aNodeOffersNoSearchAndSaysWhatToAdd() throws IOException {
        assertThat(Ringtail.class.getResource("/org/apache/lucene/index/IndexWriter.class"))
                .isNull();
        try (Ringtail ringtail = Ringtail.start();
                BlockingClient client = new BlockingClient(
                        new Socket(InetAddress.getLoopbackAddress(), ringtail.port()), ANSWER_MILLIS)) {
            assertThat(client.call("FT.CREATE", "index", "SCHEMA", "a", "TEXT").toString())
                    .contains("lucene-analysis-common");
            assertThat(client.call("FT.SEARCH", "index", "*").toString()).contains("no such index");
            assertThat(client.call("MODULE", "LIST").toString())
                    .contains("ReJSON")
                    .doesNotContain("search");
            assertThat(client.text("INFO"))
                    .contains("search_number_of_indexes:0")
                    .doesNotContain("name=search");
        }
    }

    /** The JVM loads a class of Lucene to verify a mere assignment, even in a method that never runs. */
    @Test
    void theClassesThatCombineTheAnswersOfOtherNodesCanBeLoaded() {
        for (String command : new String[] {"Search", "Aggregate", "TagValues", "Info"}) {
            assertThatCode(() -> Class.forName("io.ringtail.search.inquiry." + command + "Inquiry"))
                    .doesNotThrowAnyException();
        }
    }
}
