package io.ringtail.server.command.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTester;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Mutates valid texts and paths. Each must be refused with an error reply or be understood, and never end in another
 * exception. {@code -Dringtail.json.inputs=N -Dringtail.seed=N} tries more.
 */
class JsonFuzzTest {
    private static final String DOCUMENT = "{\"a\":[0,-1.5e3,{\"b\":\"x\\\"\\u00e4\\n\",\"b\":[]}], \"c\":{\"a\":null},"
            + "\"\":true,\"n\":12345678901234567890,\"v\":[0.1,2]}";

    private static final List<String> PATHS = List.of(
            "$..a[0,-1,1:3:1,::-1]['b',\"c\"].*",
            "a[2].b",
            "$..[?(@.b=~'(?i)x{1,2}[a-z]' || !(@ >= -1.5e3 && @.a != null) || @[?(@==$.v[0])] || @==$..c)]",
            "$ .a [?length(@.b) > count(@..*) || match(value(@.*), '(?i)[^\\\\d&&[a-x]]\\\\pL{1,}') || !search(@,"
                    + " $.a)]");

    private static final String PIECES = "{}[]\"'\\,:.*$@?()!=<>&|~-+0199eEu\0 \u00c3\u00ff";
    private static final int INPUTS = Integer.getInteger("ringtail.json.inputs", 5000);

    private final long seed = Long.getLong("ringtail.seed", 1);
    private final Random random = new Random(seed);

    private static Budget budget() {
        return new Budget(1 << 20, () -> {});
    }

    private byte[] mutated(String valid) {
        StringBuilder text = new StringBuilder(valid);
        for (int left = 1 + random.nextInt(3); left > 0 && !text.isEmpty(); left--) {
            int at = random.nextInt(text.length());
            int end = Math.min(text.length(), at + random.nextInt(12));
            switch (random.nextInt(4)) {
                case 0 -> text.delete(at, end);
                case 1 -> text.insert(random.nextInt(text.length()), text.substring(at, end));
                case 2 -> text.insert(at, PIECES.charAt(random.nextInt(PIECES.length())));
                default -> text.setCharAt(at, PIECES.charAt(random.nextInt(PIECES.length())));
            }
        }
        return text.toString().getBytes(ISO_8859_1);
    }

    private void fuzz(Supplier<String> valid, Consumer<byte[]> check) {
        int understood = 0;
        for (int i = 0; i < INPUTS; i++) {
            byte[] input = mutated(valid.get());
            try {
                check.accept(input);
                understood++;
            } catch (CommandException e) {
                assertThat(e.getMessage()).startsWith("ERR ");
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + new String(input, ISO_8859_1), e);
            }
        }
        assertThat(understood).isBetween(INPUTS / 20, INPUTS - 1);
    }

    @Test
    void canonicalTextMeansWhatTheInputMeans() {
        var gson = new GsonBuilder().setStrictness(Strictness.STRICT).create();
        fuzz(() -> random.nextInt(5) == 0 ? "\"plain\"" : DOCUMENT, input -> {
            ParsedJson parsed = JsonParser.parse(input, budget());
            String canonical = new String(parsed.text(), UTF_8);
            assertThat(gson.fromJson(canonical, JsonElement.class))
                    .isEqualTo(gson.fromJson(new String(input, UTF_8), JsonElement.class));
            assertThat(JsonText.end(parsed.text(), 0)).isEqualTo(parsed.text().length);

            TextBuffer text = new TextBuffer(budget(), 0).add(parsed.text());
            byte[] space = {' '};
            byte[] indented =
                    new Indentation(space, space, space).apply(text, budget()).finish();
            assertThat(JsonParser.parse(indented, budget()).text()).isEqualTo(parsed.text());
        });
    }

    @Test
    void textIsRefusedIfAndOnlyIfGsonRefusesIt() {
        var elements = new GsonBuilder().create().getAdapter(JsonElement.class);
        for (int i = 0; i < INPUTS; i++) {
            byte[] input = mutated(DOCUMENT);
            Throwable ours = catchThrowable(() -> JsonParser.parse(input, budget()));
            Throwable theirs = catchThrowable(() -> {
                JsonReader reader =
                        new JsonReader(new InputStreamReader(new ByteArrayInputStream(input), UTF_8.newDecoder()));
                reader.setStrictness(Strictness.STRICT);
                var _ = elements.read(reader);
                assertThat(reader.peek()).isEqualTo(JsonToken.END_DOCUMENT);
            });
            if (ours == null || !ours.getMessage().matches(".*(out of range|surrogate).*")) {
                assertThat(ours == null)
                        .as("seed %d: %s", seed, new String(input, ISO_8859_1))
                        .isEqualTo(theirs == null);
            }
        }
    }

    @Test
    void aNumberIsCopiedOnlyIfThatIsItsSpelling() {
        for (int i = 0; i < INPUTS; i++) {
            String digits = random.ints(1 + random.nextInt(19), -5, 10)
                    .mapToObj(each -> "" + Math.max(0, each))
                    .collect(joining());
            String number = (i % 2 == 0 ? "-" : "") + (i % 3 == 0 ? 0 : random.nextLong(1L << random.nextInt(60))) + "."
                    + digits;
            assertThat(JsonParser.parse(JsonText.ascii(number), budget()).text())
                    .as(number)
                    .isEqualTo(JsonNumbers.spell(Double.toString(Double.parseDouble(number))));
        }
    }

    @Test
    void aPathThatIsParsedCanBeWalked() throws IOException {
        try (CommandTester tester = new CommandTester()) {
            tester.run(List.of("JSON.SET", "packed", "$", DOCUMENT));
            String padded = DOCUMENT.replace("[0,", "[\"" + "x".repeat(JsonEntries.PACKED_SIZE_MAX) + "\",");
            tester.run(List.of("JSON.SET", "spread", "$", padded));
            tester.run(List.of("JSON.SET", "spread", "$.a[0]", "0"));
            fuzz(() -> PATHS.get(random.nextInt(PATHS.size())), input -> {
                PathParser.parse(input, 0, input.length, budget());
                String path = new String(input, ISO_8859_1);
                assertThat(tester.run(List.of("JSON.GET", "spread", path)))
                        .isEqualTo(tester.run(List.of("JSON.GET", "packed", path)));
            });
        }
    }

    @Test
    void everyDoubleIsSpeltSoThatItReadsBack() {
        for (int i = 0; i < INPUTS; i++) {
            double value = i % 2 == 0
                    ? Double.longBitsToDouble(random.nextLong())
                    : random.nextInt() * Math.pow(10, random.nextInt(40) - 25);
            if (Double.isFinite(value)) {
                byte[] text = JsonNumbers.spell(Double.toString(value));
                assertThat(JsonNumbers.real(text)).isEqualTo(value);
                assertThat(JsonText.kind(text, 0, text.length)).isEqualTo(JsonKind.NUMBER);
            }
        }
    }
}
