package io.ringtail.server.job.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.DataCommands;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewerRequestsTest {
    private static final CommandTable TABLE = table();

    private static CommandTable table() {
        CommandTable table = new CommandTable();
        DataCommands.register(table);
        return table.freeze();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        increx k, INCREX
        bitop one d a, BITOP with ONE
        bitop or one a,
        bitcount k 1, BITCOUNT with a start alone
        bitcount k 1 2,
        zunionstore d 1 a aggregate count, ZUNIONSTORE with AGGREGATE COUNT
        zunionstore d 2 aggregate count,
        zscan k 0 count 5 noscores, ZSCAN with NOSCORES
        zscan k 0 match noscores,
        hsetex k ex 5 xx fields 1 a b, HSETEX with XX
        hsetex k fields 1 nx xx,
        geosearchstore d k bypolygon 3 0 0 1 1 2 0, GEOSEARCHSTORE with BYPOLYGON
        geosearch k frommember bypolygon byradius 1 km,
        xadd k nomkstream maxlen ~ 5 limit 3 acked * a b, XADD with ACKED
        xadd k maxlen 5 1 acked idmp,
        xtrim k minid 5 delref, XTRIM with DELREF
        xreadgroup group g c claim 5 streams k >, XREADGROUP with CLAIM
        xreadgroup group claim claim streams claim >,
        """)
    void newOptionsAreToldFromKeysAndValuesOfTheSameName(String line, @Nullable String feature) {
        Request request = Request.of(Stream.of(line.split(" ", -1))
                .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new));
        assertThat(NewerRequests.feature(TABLE.require(request), request)).isEqualTo(feature);
    }
}
