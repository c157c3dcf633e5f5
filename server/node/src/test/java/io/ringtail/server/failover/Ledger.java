package io.ringtail.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.process.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A client that books numbered rounds on a thread of its own. Each round sets a string, reads it back, and then changes
 * a counter, a set and a list in one transaction. The first error or wrong answer ends the client, and is thrown to the
 * test's thread. All other methods are confined to that thread.
 */
final class Ledger implements AutoCloseable {
    /** Rounds go to so many accounts in turn, so that every node leads some of them. */
    private static final int ACCOUNTS = 32;

    /** What the oldest node of the cluster can do. */
    enum Program {
        /** Has no lists. A node that stops cuts off the command that it is carrying out, whose outcome is unknown. */
        WITHOUT_LEADERS,
        WITH_LEADERS
    }

    private final String name;
    private final Program program;
    private final AtomicInteger rounds = new AtomicInteger();
    private final CompletableFuture<Void> work;
    private volatile boolean isStopping;

    /** The account whose transaction was cut off. It gets no more rounds, and is not checked. Negative for none. */
    private volatile int doubtfulAccount = -1;

    /** Takes the connection over. */
    Ledger(String name, Jedis client, Program program) {
        this.name = name;
        this.program = program;
        work = CompletableFuture.runAsync(
                () -> {
                    try (client) {
                        while (!isStopping) {
                            bookUnlessDoubtful(client, rounds.get());
                            rounds.incrementAndGet();
                        }
                    }
                },
                Thread.ofPlatform().name(name)::start);
    }

    private String key(int account, String kind) {
        return "{" + name + ":" + account + "}" + kind;
    }

    private void bookUnlessDoubtful(Jedis client, int round) {
        try {
            if (round % ACCOUNTS != doubtfulAccount) {
                book(client, round);
            }
        } catch (JedisDataException e) {
            if (program == Program.WITH_LEADERS
                    || doubtfulAccount >= 0
                    || !e.getMessage().startsWith("TIMEOUT")) {
                throw e;
            }
            doubtfulAccount = round % ACCOUNTS;
        }
    }

    private void book(Jedis client, int round) {
        int account = round % ACCOUNTS;
        String entry = Integer.toString(round);
        client.set(key(account, "last"), entry);
        assertThat(client.get(key(account, "last"))).isEqualTo(entry);

        long count = round / ACCOUNTS + 1L;
        List<Object> expected = new ArrayList<>(List.of(count, 1L));
        Transaction transaction = client.multi();
        transaction.incr(key(account, "count"));
        transaction.sadd(key(account, "set"), entry);
        if (program == Program.WITH_LEADERS) {
            transaction.rpush(key(account, "list"), entry);
            expected.add(count);
        }
        assertThat(transaction.exec()).as("round %d of %s", round, name).isEqualTo(expected);
    }

    int rounds() {
        return rounds.get();
    }

    void awaitMore(int more) {
        int wanted = rounds() + more;
        await("rounds of " + name).atMost(Patience.LIMIT).until(() -> rounds() >= wanted || work.isDone());
        if (work.isDone()) {
            work.join();
        }
    }

    /** Reads all accounts back, after {@link #close}. */
    void check(Jedis client) {
        for (int account = 0; account < ACCOUNTS; account++) {
            if (account == doubtfulAccount) {
                continue;
            }
            List<String> entries = IntStream.iterate(account, round -> round < rounds(), round -> round + ACCOUNTS)
                    .mapToObj(Integer::toString)
                    .toList();
            assertThat(client.get(key(account, "last"))).isEqualTo(entries.getLast());
            assertThat(client.get(key(account, "count"))).isEqualTo(Integer.toString(entries.size()));
            assertThat(client.smembers(key(account, "set"))).containsExactlyInAnyOrderElementsOf(entries);
            assertThat(client.lrange(key(account, "list"), 0, -1))
                    .isEqualTo(program == Program.WITH_LEADERS ? entries : List.of());
        }
    }

    @Override
    public void close() {
        isStopping = true;
        work.join();
    }
}
