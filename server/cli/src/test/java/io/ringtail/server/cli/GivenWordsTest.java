package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class GivenWordsTest {
    private static final byte[] COMMAND = "java\0-Xmx1g\0Main\0server\0--requirepass\0pässwörd\0".getBytes(StandardCharsets.UTF_8);

    @Test
    void whatTheLocaleHasNotIsThereAllTheSame() {
        String[] asJavaReadsIt = {"server", "--requirepass", "p\uFFFD\uFFFDssw\uFFFD\uFFFDrd"};

        assertThat(GivenWords.of(asJavaReadsIt, COMMAND)).containsExactly("server", "--requirepass", "pässwörd");
    }

    @Test
    void whatWasHandedOnInAnEncodingThatHasNotAllIsThereAllTheSame() {
        assertThat(GivenWords.of(new String[] {"server", "--requirepass", "p??ssw??rd"}, COMMAND)).containsExactly("server", "--requirepass", "pässwörd");
    }

    @Test
    void wordsFromElsewhereStay() {
        String[] ofAFile = {"server", "--requirepass", "ä", "--port", "1"};

        assertThat(GivenWords.of(ofAFile, COMMAND)).isSameAs(ofAFile);
        assertThat(GivenWords.of(ofAFile, "java\0".getBytes(StandardCharsets.UTF_8))).isSameAs(ofAFile);
    }
}
