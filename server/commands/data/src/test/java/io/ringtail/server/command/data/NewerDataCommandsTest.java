package io.ringtail.server.command.data;

import io.ringtail.server.command.CommandTester;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Commands and options of Redis 8.8 and Valkey 9.1, with the replies of those servers. */
class NewerDataCommandsTest {
    @AutoClose
    private final CommandTester tester = new CommandTester();

    /** Each line is a command, an arrow and the reply. */
    private void play(String transcript) {
        transcript.lines().forEach(line -> tester.expect(line.split(" → ", -1)));
    }

    @Test
    void msetexSetsAllKeysOrNone() {
        play("""
            MSETEX 2 a 1 b 2 NX EX 100 → :1
            MSETEX 2 b 3 c 4 NX → :0
            MSETEX 2 b 3 c 4 XX → :0
            MSETEX 2 b 3 c 4 KEEPTTL → :1
            MGET a b c → ["1" "3" "4"]
            TTL b → :100
            TTL c → :-1
            MSETEX 1 b 5 XX → :1
            TTL b → :-1
            MSETEX 1 a 1 PXAT 1 → :1
            EXISTS a → :0
            MSETEX 0 a b → -ERR invalid numkeys value
            MSETEX 4611686018427387904 a b → -ERR invalid numkeys value
            MSETEX 2 a b c → -ERR wrong number of key-value pairs
            MSETEX 1 a b NX XX → -ERR syntax error
            MSETEX 1 a b EX 1 KEEPTTL → -ERR syntax error
            MSETEX 1 a b EX → -ERR syntax error
            MSETEX 1 b b NX EX 0 → -ERR invalid expire time in 'msetex' command
            """);
    }

    @Test
    void increxStaysWithinItsBounds() {
        play("""
            INCREX k UBOUND 0 → [:0 :0]
            EXISTS k → :0
            INCREX k → [:1 :1]
            INCREX k BYINT 5 UBOUND 3 → [:1 :0]
            INCREX k BYINT 5 UBOUND 3 SATURATE → [:3 :2]
            INCREX k LBOUND 10 SATURATE → [:10 :7]
            INCREX k BYINT 9223372036854775807 → [:10 :0]
            INCREX k BYINT 9223372036854775807 SATURATE → [:9223372036854775807 :9223372036854775797]
            INCREX k UBOUND -5 SATURATE → -ERR applied increment would overflow
            INCREX k LBOUND 5 UBOUND 4 → -ERR LBOUND can't be greater than UBOUND
            INCREX f BYFLOAT 1.6 LBOUND -inf UBOUND inf → ["1.6" "1.6"]
            INCREX f BYFLOAT 10 UBOUND 3 → ["1.6" "0"]
            INCREX f BYFLOAT 10 UBOUND 3.3 SATURATE → ["3.3" "1.7"]
            INCREX f BYFLOAT 1 LBOUND inf → -ERR LBOUND can't be greater than UBOUND
            INCREX f BYFLOAT inf → -ERR BYFLOAT increment cannot be Infinity
            INCREX f → -ERR value is not an integer or out of range
            """);
    }

    @Test
    void increxChangesTheExpiryOnlyWithTheValue() {
        play("""
            INCREX k EX 100 ENX → [:1 :1]
            INCREX k EX 500 ENX → [:2 :1]
            INCREX k EX 500 UBOUND 2 → [:2 :0]
            INCREX k → [:3 :1]
            TTL k → :100
            INCREX k PERSIST → [:4 :1]
            TTL k → :-1
            INCREX k EXAT 1 → [:5 :1]
            EXISTS k → :0
            INCREX k ENX → -ERR ENX flag requires an expiration
            INCREX k PERSIST ENX → -ERR syntax error
            """);
    }

    @Test
    void bitOperatorsTakeSourcesOfAnyLength() {
        // In hexadecimal digits: 77 33, 71, and 41 31 21.
        play("""
            MSET a w3 b q c A1! → OK
            BITOP DIFF d a b c → :3
            BITFIELD d GET u24 0 → [:393728]
            BITOP DIFF1 d a b c → :3
            BITFIELD d GET u24 0 → [:33]
            BITOP ANDOR d a b c → :3
            BITFIELD d GET u24 0 → [:7418112]
            BITOP ONE d a b c → :3
            BITFIELD d GET u24 0 → [:393761]
            BITOP DIFF d a → -ERR BITOP DIFF must be called with at least two source keys.
            BITOP ONE d missing → :0
            BITCOUNT c 1 → :5
            """);
    }

    @Test
    void sortedSetsAndHashesHaveNewOptions() {
        play("""
            ZADD z 10 a 20 b → :2
            SADD s a → :1
            ZUNION 2 z s WEIGHTS 2 3 AGGREGATE COUNT WITHSCORES → ["b" "2" "a" "5"]
            ZINTER 2 z z AGGREGATE COUNT WITHSCORES → ["a" "2" "b" "2"]
            ZSCAN z 0 NOSCORES → ["0" ["a" "b"]]
            SSCAN s 0 NOSCORES → -ERR NOSCORES option can only be used in ZSCAN
            HSETEX h XX FIELDS 1 a 1 → :0
            HSETEX h NX FIELDS 1 a 1 → :1
            HSETEX h NX FIELDS 1 b 1 → :0
            HSETEX h EX 100 XX FNX FIELDS 1 b 1 → :1
            HSETEX h NX XX FIELDS 1 b 1 → -ERR syntax error
            """);
    }

    @Test
    void polygonsMayBeConcaveOrAsLargeAsTheMap() {
        play("""
            GEOADD g 1 1 a 2 2 b 5 5 c → :3
            GEOSEARCH g BYPOLYGON 4 0 0 0 3 3 3 3 0 WITHDIST DESC → [["a" "78679.8687"] ["b" "78590.1967"]]
            GEOSEARCHSTORE d g BYPOLYGON 6 0 0 9 0 9 9 4 9 4 1.5 0 1.5 → :2
            ZRANGE d 0 -1 → ["a" "c"]
            GEOSEARCHSTORE d g BYPOLYGON 4 -180 -85 180 -85 180 85 -180 85 → :3
            GEOSEARCH g BYPOLYGON 3 1 1 1 1 1 1 → []
            GEOSEARCH g BYPOLYGON 4 0 0 0 4 4 0 → -ERR GEOSEARCH BYPOLYGON must have at least 3 vertices
            GEOSEARCH g FROMMEMBER a BYPOLYGON 3 0 0 0 4 4 0 → -ERR syntax error
            """);
        tester.expect("GEOSEARCH g BYPOLYGON 4097" + " 1 1".repeat(4097), "-ERR a polygon has at most 4096 vertices");
    }
}
