package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.node.DataLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No command holds up the other clients of its node, whatever it waits for: each command of the table is sent to a node
 * while the other nodes of its cluster answer nothing, and these go on only when another client has had its
 * {@code PING} answered.
 *
 * <p>A worker that waits for others within the exclusive section is found even when it comes to that after the
 * {@code PING}: it is refused, which is told as {@code internal error}.
 */
class EveryCommandInClusterTest {
    /**
     * A request for each command and subcommand; {@code HELP} needs none. {@code {port}} and {@code {id}} are those of
     * the node that is asked.
     */
    private static final String REQUESTS =
            """
            GET {t}a
            SET {t}a raindrop
            RPUSH {t}l 1 2 3 4 5 6 7 8 9 10 11 12
            LPUSH {t}l 0
            LPUSHX {t}l 0
            RPUSHX {t}l 0
            LLEN {t}l
            LRANGE {t}l 0 -1
            LINDEX {t}l 1
            LPOS {t}l 1
            LSET {t}l 0 1
            LINSERT {t}l AFTER 3 4
            LREM {t}l 1 4
            LTRIM {t}l 0 20
            LPOP {t}l
            RPOP {t}l
            BLPOP {t}l 1
            BRPOP {t}l 1
            LMPOP 1 {t}l LEFT
            BLMPOP 1 1 {t}l LEFT
            LMOVE {t}l {t}l2 LEFT LEFT
            BLMOVE {t}l {t}l2 LEFT LEFT 1
            RPOPLPUSH {t}l {t}l2
            BRPOPLPUSH {t}l {t}l2 1
            SORT {t}l STORE {t}l2
            SORT_RO {t}l
            ZADD {t}z 1 a 2 b 3 c 4 d 5 e 6 f 7 g 8 h
            ZINCRBY {t}z 1 a
            ZREM {t}z h
            ZCARD {t}z
            ZSCORE {t}z a
            ZMSCORE {t}z a
            ZRANK {t}z a
            ZREVRANK {t}z a
            ZRANGE {t}z 0 -1
            ZREVRANGE {t}z 0 -1
            ZRANGEBYSCORE {t}z 0 9
            ZREVRANGEBYSCORE {t}z 9 0
            ZRANGEBYLEX {t}z - +
            ZREVRANGEBYLEX {t}z + -
            ZRANGESTORE {t}z2 {t}z 0 -1
            ZCOUNT {t}z 0 9
            ZLEXCOUNT {t}z - +
            ZREMRANGEBYRANK {t}z2 0 0
            ZREMRANGEBYSCORE {t}z2 0 3
            ZREMRANGEBYLEX {t}z2 - +
            ZPOPMIN {t}z
            ZPOPMAX {t}z
            BZPOPMIN {t}z 1
            BZPOPMAX {t}z 1
            ZMPOP 1 {t}z MIN
            BZMPOP 1 1 {t}z MIN
            ZRANDMEMBER {t}z
            ZSCAN {t}z 0
            ZUNION 1 {t}z
            ZINTER 1 {t}z
            ZDIFF 1 {t}z
            ZINTERCARD 1 {t}z
            ZUNIONSTORE {t}z2 1 {t}z
            ZINTERSTORE {t}z2 1 {t}z
            ZDIFFSTORE {t}z2 1 {t}z
            GEOADD {t}geo 1 1 a
            GEOPOS {t}geo a
            GEOHASH {t}geo a
            GEODIST {t}geo a a
            GEOSEARCH {t}geo FROMMEMBER a BYRADIUS 1 m
            GEOSEARCHSTORE {t}z2 {t}geo FROMMEMBER a BYRADIUS 1 m
            GEORADIUS {t}geo 1 1 1 m
            GEORADIUS_RO {t}geo 1 1 1 m
            GEORADIUSBYMEMBER {t}geo a 1 m
            GEORADIUSBYMEMBER_RO {t}geo a 1 m
            XADD {t}log * f v
            XLEN {t}log
            XRANGE {t}log - +
            XREVRANGE {t}log + -
            XREAD BLOCK 1 STREAMS {t}log $
            XGROUP CREATE {t}log g 0
            XGROUP SETID {t}log g 0
            XGROUP CREATECONSUMER {t}log g c
            XREADGROUP GROUP g c STREAMS {t}log >
            XPENDING {t}log g
            XCLAIM {t}log g c 0 1
            XAUTOCLAIM {t}log g c 0 0
            XNACK {t}log g FAIL IDS 1 1
            RT.XNEXTCLAIM {t}log g 5
            XACK {t}log g 1
            XACKDEL {t}log g IDS 1 1
            XDELEX {t}log IDS 1 1
            XCFGSET {t}log IDMP-MAXSIZE 5
            XADD {t}named 1 f v
            XIDMPRECORD {t}named p i 1
            XINFO STREAM {t}log
            XINFO GROUPS {t}log
            XINFO CONSUMERS {t}log g
            XGROUP DELCONSUMER {t}log g c
            XGROUP DESTROY {t}log g
            XDEL {t}log 1
            XTRIM {t}log MAXLEN 0
            XSETID {t}log 5
            BF.RESERVE {t}bf 0.01 100
            BF.ADD {t}bf a
            BF.MADD {t}bf a b
            BF.INSERT {t}bf ITEMS c
            BF.EXISTS {t}bf a
            BF.MEXISTS {t}bf a b
            BF.CARD {t}bf
            BF.INFO {t}bf
            BF.DEBUG {t}bf
            BF.SCANDUMP {t}bf 1
            BF.LOADCHUNK {t}bf 2 x
            CF.RESERVE {t}cf 100
            CF.ADD {t}cf a
            CF.ADDNX {t}cf b
            CF.INSERT {t}cf ITEMS c
            CF.INSERTNX {t}cf ITEMS d
            CF.DEL {t}cf a
            CF.EXISTS {t}cf a
            CF.MEXISTS {t}cf a b
            CF.COUNT {t}cf b
            CF.INFO {t}cf
            CF.DEBUG {t}cf
            CF.COMPACT {t}cf
            CF.SCANDUMP {t}cf 1
            CF.LOADCHUNK {t}cf 2 x
            PFADD {t}pf a
            PFCOUNT {t}pf
            PFMERGE {t}pf
            PFDEBUG ENCODING {t}pf
            PFSELFTEST
            CMS.INITBYDIM {t}cms 100 3
            CMS.INITBYPROB {t}cms2 0.02 0.2
            CMS.INCRBY {t}cms a 1
            CMS.QUERY {t}cms a
            CMS.MERGE {t}cms2 1 {t}cms
            CMS.INFO {t}cms
            TOPK.RESERVE {t}topk 2
            TOPK.ADD {t}topk a
            TOPK.INCRBY {t}topk b 2
            TOPK.QUERY {t}topk a
            TOPK.COUNT {t}topk a
            TOPK.LIST {t}topk
            TOPK.INFO {t}topk
            TDIGEST.CREATE {t}td
            TDIGEST.RESET {t}td
            TDIGEST.ADD {t}td 1 2
            TDIGEST.MERGE {t}td2 1 {t}td
            TDIGEST.MIN {t}td
            TDIGEST.MAX {t}td
            TDIGEST.QUANTILE {t}td 0.5
            TDIGEST.CDF {t}td 1
            TDIGEST.RANK {t}td 1
            TDIGEST.REVRANK {t}td 1
            TDIGEST.BYRANK {t}td 1
            TDIGEST.BYREVRANK {t}td 1
            TDIGEST.TRIMMED_MEAN {t}td 0 1
            TDIGEST.INFO {t}td
            JSON.SET {t}j $ [1,true,[],{}]
            JSON.MSET {t}j $[0] 2 {t}j2 $ 1
            JSON.MERGE {t}j $[3] {}
            JSON.GET {t}j
            JSON.MGET {t}j {t}j2 $
            JSON.TYPE {t}j
            JSON.RESP {t}j
            JSON.DEBUG MEMORY {t}j
            JSON.NUMINCRBY {t}j [0] 1
            JSON.NUMMULTBY {t}j [0] 2
            JSON.NUMPOWBY {t}j [0] 2
            JSON.TOGGLE {t}j [1]
            JSON.STRAPPEND {t}j $[0] '"x"'
            JSON.STRLEN {t}j $[0]
            JSON.ARRAPPEND {t}j [2] 1 2
            JSON.ARRINSERT {t}j [2] 1 3
            JSON.ARRINDEX {t}j [2] 3
            JSON.ARRLEN {t}j
            JSON.ARRPOP {t}j [2]
            JSON.ARRTRIM {t}j [2] 0 0
            JSON.OBJKEYS {t}j [3]
            JSON.OBJLEN {t}j [3]
            JSON.CLEAR {t}j [2]
            JSON.FORGET {t}j [2]
            JSON.DEL {t}j
            FT.CREATE index PREFIX 1 doc: SCHEMA a TAG
            FT.ALTER index SCHEMA ADD b TEXT
            FT.ALIASADD alias index
            FT.ALIASUPDATE alias index
            FT.ALIASLIST index
            FT.ALIASDEL alias
            FT._LIST
            FT.INFO index
            FT.SEARCH index *
            FT.AGGREGATE index * WITHCURSOR
            FT.CURSOR READ index 1
            FT.TAGVALS index a
            FT.DEL index doc:1
            FT.DROPINDEX index DD
            FT.DROP index
            SWAPDB 0 1
            SETNX {t}n 1
            SETEX {t}e 100 v
            PSETEX {t}e 100000 v
            GETSET {t}a rooftop
            DIGEST {t}n
            DELEX {t}n IFEQ x
            DELIFEQ {t}n x
            GETDEL {t}n
            GETEX {t}e PERSIST
            MGET {t}a other
            MSET {t}a raindrop {t}b rooftop
            MSETNX {t}a 1 {t}b 2
            CLUSTERSCAN 0 MATCH nothing COUNT 1000
            MSETEX 2 {t}x 1 {t}y 2 NX EX 100000
            INCREX {t}x BYINT 5 UBOUND 3 SATURATE
            APPEND {t}a s
            STRLEN {t}a
            GETRANGE {t}a 0 2
            SUBSTR {t}a 0 2
            SETRANGE {t}a 1 x
            INCR {t}i
            DECR {t}i
            INCRBY {t}i 5
            DECRBY {t}i 5
            INCRBYFLOAT {t}i 1.5
            LCS {t}a {t}b
            SETBIT {t}bits 7 1
            GETBIT {t}bits 7
            BITCOUNT {t}bits
            BITPOS {t}bits 1
            BITOP OR {t}bits2 {t}bits {t}a
            BITFIELD {t}bits INCRBY u8 0 1
            BITFIELD_RO {t}bits GET u8 0
            DEL {t}gone other
            UNLINK {t}gone
            EXISTS {t}a other
            TOUCH {t}a other
            TYPE {t}a
            RENAME {t}b {t}c
            RENAMENX {t}c {t}b
            COPY {t}a {t}d
            MOVE {t}d 1
            EXPIRE {t}b 1000
            PEXPIRE {t}b 1000000
            EXPIREAT {t}b 99999999999
            PEXPIREAT {t}b 99999999999000
            TTL {t}b
            PTTL {t}b
            EXPIRETIME {t}b
            PEXPIRETIME {t}b
            PERSIST {t}b
            SADD {t}s one two three
            SADD {t}u two four
            SREM {t}s one
            SISMEMBER {t}s two
            SMISMEMBER {t}s two five
            SMOVE {t}s {t}u three
            SPOP {t}u
            SCARD {t}s
            SMEMBERS {t}s
            SRANDMEMBER {t}s 2
            SSCAN {t}s 0
            SINTER {t}s {t}u
            SUNION {t}s {t}u
            SDIFF {t}s {t}u
            SINTERCARD 2 {t}s {t}u
            SINTERSTORE {t}r {t}s {t}u
            SUNIONSTORE {t}r {t}s {t}u
            SDIFFSTORE {t}r {t}s {t}u
            HSET {t}h one 1 two 2 three 3
            HMSET {t}h four 4
            HSETNX {t}h five 5
            HGET {t}h one
            HMGET {t}h one six
            HDEL {t}h five
            HEXISTS {t}h one
            HSTRLEN {t}h one
            HLEN {t}h
            HGETALL {t}h
            HKEYS {t}h
            HVALS {t}h
            HINCRBY {t}h one 5
            HINCRBYFLOAT {t}h two 0.5
            HRANDFIELD {t}h
            HSCAN {t}h 0
            HEXPIRE {t}h 1000 FIELDS 1 one
            HPEXPIRE {t}h 1000000 FIELDS 1 one
            HEXPIREAT {t}h 99999999999 FIELDS 1 one
            HPEXPIREAT {t}h 99999999999000 FIELDS 1 one
            HTTL {t}h FIELDS 1 one
            HPTTL {t}h FIELDS 1 one
            HEXPIRETIME {t}h FIELDS 1 one
            HPEXPIRETIME {t}h FIELDS 1 one
            HPERSIST {t}h FIELDS 1 one
            HGETEX {t}h EX 100 FIELDS 1 one
            HSETEX {t}h EX 100 FIELDS 1 one 1
            HGETDEL {t}h FIELDS 1 one
            SCAN 0
            KEYS *
            RANDOMKEY
            DBSIZE
            FLUSHDB
            FLUSHALL
            SET {t}a raindrop
            DUMP {t}a
            RESTORE {t}x 0 nonsense
            RESTORE-ASKING {t}x 0 nonsense
            MIGRATE 127.0.0.1 0 {t}missing 0 1000
            OBJECT ENCODING {t}a
            OBJECT FREQ {t}a
            OBJECT IDLETIME {t}a
            OBJECT REFCOUNT {t}a
            MEMORY USAGE {t}a
            MEMORY DOCTOR
            MEMORY MALLOC-STATS
            MEMORY PURGE
            MEMORY STATS
            PING
            ECHO hello
            AUTH password
            HELLO 2
            QUIT
            RESET
            SELECT 0
            READONLY
            READWRITE
            ASKING
            CLIENT CACHING YES
            CLIENT CAPA redirect
            CLIENT GETNAME
            CLIENT GETREDIR
            CLIENT ID
            CLIENT INFO
            CLIENT KILL ID 999999999
            CLIENT LIST
            CLIENT NO-EVICT OFF
            CLIENT NO-TOUCH OFF
            CLIENT PAUSE 0
            CLIENT REPLY ON
            CLIENT SETINFO LIB-NAME test
            CLIENT SETNAME test
            CLIENT TRACKING OFF
            CLIENT TRACKINGINFO
            CLIENT UNBLOCK 1
            CLIENT UNPAUSE
            MULTI
            EXEC
            DISCARD
            WATCH {t}a
            UNWATCH
            COMMAND
            COMMAND COUNT
            COMMAND DOCS get
            COMMAND GETKEYS GET a
            COMMAND GETKEYSANDFLAGS GET a
            COMMAND INFO get
            COMMAND LIST
            CONFIG GET port
            CONFIG SET maxclients 1000
            CONFIG REWRITE
            CONFIG RESETSTAT
            INFO everything
            TIME
            LASTSAVE
            SAVE
            BGSAVE
            BGREWRITEAOF
            SHUTDOWN ABORT
            WAIT 1 1000
            WAITAOF 1 1 1000
            ROLE
            LOLWUT
            MODULE LIST
            SLOWLOG GET
            SLOWLOG LEN
            SLOWLOG RESET
            COMMANDLOG GET 1 LARGE-REPLY
            COMMANDLOG LEN SLOW
            COMMANDLOG RESET SLOW
            HOTKEYS STOP
            HOTKEYS RESET
            HOTKEYS START METRICS 1 CPU DURATION 1
            HOTKEYS GET
            HOTKEYS STOP
            ACL CAT
            ACL SETUSER someone
            ACL GETUSER someone
            ACL DRYRUN someone PING
            ACL DELUSER someone
            ACL GENPASS
            ACL LIST
            ACL LOAD
            ACL LOG
            ACL SAVE
            ACL USERS
            ACL WHOAMI
            LATENCY DOCTOR
            LATENCY GRAPH command
            LATENCY HISTOGRAM
            LATENCY HISTORY command
            LATENCY LATEST
            LATENCY RESET
            MONITOR
            DEBUG SLEEP 0
            DEBUG DIGEST-VALUE {t}a b
            DEBUG OBJECT {t}a
            DEBUG PROTOCOL null
            DEBUG ERROR oops
            DEBUG LOG hello
            DEBUG STRINGMATCH-LEN 10 x*
            DEBUG RELOAD
            DEBUG SET-ACTIVE-EXPIRE 1
            DEBUG QUICKLIST-PACKED-THRESHOLD 1
            DEBUG LISTPACK-ENTRIES 1
            DEBUG SET-DISABLE-DENY-SCRIPTS 1
            DEBUG PAUSE-CRON 0
            DEBUG DICT-RESIZING 1
            DEBUG PEER LIST
            CLUSTER ADDSLOTS 1
            CLUSTER ADDSLOTSRANGE 1 2
            CLUSTER DELSLOTS 1
            CLUSTER DELSLOTSRANGE 1 2
            CLUSTER REPLICATE {id}
            CLUSTER SETSLOT 1 STABLE
            CLUSTER COUNT-FAILURE-REPORTS {id}
            CLUSTER COUNTKEYSINSLOT 1
            CLUSTER FORGET {id}
            CLUSTER GETKEYSINSLOT 1 10
            CLUSTER INFO
            CLUSTER KEYSLOT a
            CLUSTER LINKS
            CLUSTER MEET 127.0.0.1 {port}
            CLUSTER MYID
            CLUSTER MYSHARDID
            CLUSTER NODES
            CLUSTER REPLICAS {id}
            CLUSTER SLAVES {id}
            CLUSTER RESET
            CLUSTER SHARDS
            CLUSTER SLOT-STATS SLOTSRANGE 1 2
            CLUSTER SLOTS
            SUBSCRIBE c
            PSUBSCRIBE c*
            SSUBSCRIBE c
            UNSUBSCRIBE
            PUNSUBSCRIBE
            SUNSUBSCRIBE
            PUBLISH d m
            SPUBLISH d m
            PUBSUB CHANNELS
            PUBSUB NUMSUB c
            PUBSUB NUMPAT
            PUBSUB SHARDCHANNELS
            PUBSUB SHARDNUMSUB c
            EVAL return(redis.call(ARGV[1],KEYS[1])) 1 {t}a GET
            EVAL_RO return(redis.call(ARGV[1],ARGV[2])) 0 KEYS *
            EVALSHA none 0
            EVALSHA_RO none 0
            FCALL none 0
            FCALL_RO none 0
            SCRIPT LOAD return
            SCRIPT EXISTS none
            SCRIPT SHOW none
            SCRIPT FLUSH
            SCRIPT KILL
            FUNCTION LOAD none
            FUNCTION DELETE none
            FUNCTION LIST
            FUNCTION DUMP
            FUNCTION RESTORE none
            FUNCTION FLUSH
            FUNCTION STATS
            FUNCTION KILL
            RT.CONSISTENCY
            RT.OWNERS {t}a
            RT.RING
            RT.NODES
            RT.STATUS
            RT.READY
            RT.EVICT {t}a 0
            RT.COLLECT {t}a {t}b
            RT.FEED CREATE feed PREFIX fed: STREAM {t}feed
            RT.FEED LIST
            RT.FEED DROP feed
            RT.FEEDADD {t}fed {t}position MKSTREAM former next 2 event reset
            RT.STATE {t}a DUMP
            RT.OFFSET id
            PSYNC ? none
            SYNC now
            REPLCONF listening-port 1
            RT.CHECKPOINT {t}a 0 0
            RT.TOPOLOGY
            RT.HINTS
            RT.KEYSPACE
            RT.TRACE GET {t}a
            RT.GET {t}a
            RT.SET {t}a v
            RT.DEL {t}a
            RT.SIBLINGS {t}a
            RT.CLOCK
            RT.REPAIR KEY {t}a
            RT.BACKUP STATE
            RT.BACKUP BEGIN 1
            RT.BACKUP RENEW
            RT.BACKUP END 1
            RT.BACKUP LOG 0 0
            RT.BACKUP MARK 1
            RT.BACKUP TURNOVER
            RT.BACKUP AMNESIA
            RT.BACKUP PATH LOG 1
            RT.BACKUP READ LOG 1 0 8
            RT.BACKUP SAVED 1
            RT.BACKUP HELP
            RT.MERKLE KEY {t}a
            RT.LEAVE CANCEL
            RT.REMOVE {id} CANCEL
            RT.REPLACE {id} {id}
            RT.RECOVER WRONG
            RT.WEIGHT {id} 0
            RT.TRANSFERS
            """;

    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 3);
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void commandsHoldUpNobodyWhileTheyWaitForOtherNodes() throws IOException {
        Map<String, List<String>> requests = requests();
        List<String> without = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        try (RespClient other = new RespClient(cluster.port(0))) {
            for (Object name : (List<?>) other.ask("COMMAND LIST")) {
                String command = String.valueOf(name);
                if (!requests.containsKey(command) && !isContainer(requests, command)) {
                    without.add(command);
                }
            }
            assertThat(without).as("commands without a request in this test").isEmpty();
            for (List<String> ofCommand : requests.values()) {
                for (String request : ofCommand) {
                    check(other, faults, request, request);
                    check(other, faults, request + " in a transaction", "MULTI", request, "EXEC");
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void theLongestCommonSubsequenceIsFoundInACluster() throws IOException {
        try (RespClient client = new RespClient(cluster.port(1))) {
            client.ask("MSET one:a raindrop two:b rooftop");
            assertThat(client.ask("LCS one:a two:b")).isEqualTo("rop");
            assertThat(client.ask("LCS one:a two:b LEN")).isEqualTo(3L);
            assertThat(client.ask("LCS one:a nothing")).isEqualTo("");
        }
    }

    /** There a transaction may have any command that is not refused when it is queued. */
    @Test
    void transactionsHoldUpNobodyOnANodeAlone(@TempDir Path empty) throws IOException {
        try (LocalCluster alone = LocalCluster.start(empty, 1);
                RespClient other = new RespClient(alone.port(0))) {
            for (List<String> ofCommand : requests().values()) {
                for (String request : ofCommand) {
                    try (RespClient client = new RespClient(alone.port(0))) {
                        client.sendRaw("MULTI\r\n" + request + "\r\nEXEC\r\n");
                        assertThat(other.ask("SET other 1")).as("another client's SET beside " + request).isEqualTo(RespClient.OK);
                        for (int i = 0; i < 3; i++) {
                            assertThat(String.valueOf(reply(client, request))).as(request).doesNotContain("internal error");
                        }
                    }
                }
            }
        }
    }

    @Test
    void whatWaitsIsRunBehindTheTransactionAndAnsweredInItsPlace(@TempDir Path empty) throws IOException {
        try (LocalCluster alone = LocalCluster.start(empty, 1);
                RespClient client = new RespClient(alone.port(0))) {
            assertThat(client.pipeline("MULTI", "SET a 1", "MEMORY PURGE", "INCR a", "CONFIG REWRITE", "GET a", "EXEC").getLast())
                    .isEqualTo(List.of(
                            RespClient.OK, RespClient.OK, 2L, new RespClient.Failure("ERR The server is running without a config file"), "2"));
        }
    }

    private static Map<String, List<String>> requests() {
        Map<String, List<String>> requests = new LinkedHashMap<>();
        REQUESTS.lines()
                .map(line -> line.replace("{port}", "" + cluster.port(0)).replace("{id}", cluster.id(0)))
                .forEach(line -> {
                    String[] words = line.toLowerCase(Locale.ROOT).split(" ");
                    boolean isSubcommand = List.of("object", "xgroup", "xinfo", "memory", "acl", "client",
                            "command", "config",
                            "module", "slowlog", "commandlog", "hotkeys", "json.debug",
                            "latency", "debug", "rt.backup", "rt.feed", "cluster",
                                    "pubsub", "script", "function")
                            .contains(words[0]) && words.length > 1;
                    requests.computeIfAbsent(isSubcommand ? words[0] + "|" + words[1] : words[0], each -> new ArrayList<>()).add(line);
                });
        return requests;
    }

    private static boolean isContainer(Map<String, List<String>> requests, String command) {
        return command.endsWith("|help") || requests.keySet().stream().anyMatch(each -> each.startsWith(command + "|"));
    }

    /** Sends commands while the other nodes answer nothing, has {@code other} answered, and has them go on. */
    private static void check(RespClient other, List<String> faults, String what, String... commands) throws IOException {
        CountDownLatch answered = new CountDownLatch(1);
        try (RespClient client = new RespClient(cluster.port(0))) {
            client.ask("PING");
            silenceOthers(answered);
            // The node has one event loop: it comes to what was sent first no later than to the PING.
            client.sendRaw(String.join("\r\n", commands) + "\r\n");
            try {
                assertThat(other.ask("PING")).isEqualTo(new RespClient.Simple("PONG"));
            } catch (IOException e) {
                throw new IOException("no answer to another client's PING while this waited: " + what, e);
            } finally {
                answered.countDown();
            }
            for (String command : commands) {
                Object reply = reply(client, command);
                if (String.valueOf(reply).contains("internal error") || String.valueOf(reply).contains("TIMEOUT")) {
                    faults.add(what + ": " + reply);
                }
            }
        } finally {
            answered.countDown();
        }
    }

    private static void silenceOthers(CountDownLatch until) {
        List<DataLoop> loops = new ArrayList<>(cluster.node(1).dataLoops());
        loops.addAll(cluster.node(2).dataLoops());
        CountDownLatch silent = new CountDownLatch(loops.size());
        for (DataLoop loop : loops) {
            loop.loop().execute(() -> {
                silent.countDown();
                awaitQuietly(until);
            });
        }
        awaitQuietly(silent);
    }

    private static Object reply(RespClient client, String command) throws IOException {
        try {
            return client.reply();
        } catch (java.io.EOFException closed) {
            return "closed by " + command;
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }
}
