package io.ringtail.simulation;

import static io.ringtail.simulation.Result.NIL;

import io.ringtail.simulation.check.Linearizability;
import io.ringtail.simulation.check.Linearizability.Meaning;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random commands on a family of keys, each with what it means in one Redis. The keys of a family have different slots,
 * unless its name has a hash tag. Replies and collections are written as their elements with blanks between them.
 * Confined to the world's thread.
 */
final class StrictCommands implements FamilyCommands {
    enum Kind {
        COUNTER, LOCK, QUEUE, SORTED_SET, HASH, ACCOUNTS, RENAMED_SET, RENAMED_LIST;

        boolean isRenamed() {
            return this == RENAMED_SET || this == RENAMED_LIST;
        }
    }

    /** @param lines as {@link Requests} writes them */
    record Asked(String lines, boolean writes, Meaning meaning) {}

    static final Asked FLUSH = new Asked("FLUSHALL", true, values -> {
        values.clear();
        return "OK";
    });

    private final Kind kind;
    private final String name;
    private final RandomGenerator random;
    private final List<String> tokens = new ArrayList<>(List.of("none"));
    private int serial = 1000;

    StrictCommands(Kind kind, String name, RandomGenerator random) {
        this.kind = kind;
        this.name = name;
        this.random = random;
    }

    @Override
    public Asked readAll() {
        return switch (kind) {
            case COUNTER, LOCK -> get(name);
            case QUEUE -> transaction(range("LRANGE", key(0)), range("LRANGE", key(1)));
            case SORTED_SET -> range("ZRANGE", name);
            case HASH -> getAll("HMGET " + name, List.of("0", "1", "2", "3", "4"));
            case ACCOUNTS -> getAll("MGET", List.of(key(0), key(1), key(2)));
            case RENAMED_SET, RENAMED_LIST -> transaction(count(key(0)), count(key(1)));
        };
    }

    private Set<String> keysOf(Asked asked) {
        return Requests.keys(asked.lines, name);
    }

    /** Mostly a plain command. Now and then it is wrapped in a script or a transaction, or it fails. */
    @Override
    public Asked next() {
        Asked plain = nextPlain();
        // A script has to name its keys, and only the first one is found here.
        boolean isOneKey = plain.writes && !plain.lines.contains(";") && keysOf(plain).size() == 1;
        return switch (isOneKey ? random.nextInt(24) : -1) {
            case 0 -> new Asked(Requests.scripted(plain.lines), true, plain.meaning);
            case 1 -> new Asked(Requests.failingHalfway(plain.lines), true, values -> {
                plain.meaning.apply(values);
                return Result.HALFWAY;
            });
            case 2 -> new Asked(Requests.doomed(plain.lines, random), false, _ -> Result.TOO_LONG);
            case 3 -> wrongType(keysOf(plain).iterator().next());
            case 4 -> transaction(plain, wrongType(keysOf(plain).iterator().next()));
            case 5 -> new Asked(Requests.longScript(keysOf(plain), List.of(plain.lines), 0), true, plain.meaning);
            default -> plain;
        };
    }

    /** A write that changes nothing: it fails if the key exists. */
    private Asked wrongType(String key) {
        return new Asked("SREM " + key + " member", false, values ->
                kind == Kind.RENAMED_SET || (kind == Kind.HASH ? values.isEmpty() : !values.containsKey(key))
                        ? "0"
                        : Result.WRONGTYPE);
    }

    private Asked nextPlain() {
        String fresh = Integer.toString(serial += 1000);
        int choice = random.nextInt(8);
        int first = random.nextInt(6);
        return choice >= 6 ? readAll() : switch (kind) {
            case COUNTER -> choice < 2 ? set(name, fresh) : add(name, 1);
            case LOCK -> lock(choice, fresh);
            case QUEUE -> queue(choice, key(first % 2), key((first + 1) % 2), fresh);
            case SORTED_SET -> sortedSet(choice, fresh);
            case HASH -> hash(choice, Integer.toString(first % 5), Integer.toString((first + 2) % 5), fresh);
            case ACCOUNTS -> accounts(choice, key(first % 3), key((first + 1) % 3), fresh);
            case RENAMED_SET, RENAMED_LIST -> renamed(choice, key(first % 2), key((first + 1) % 2));
        };
    }

    private String key(int index) {
        return name + ":" + index;
    }

    private Asked lock(int choice, String fresh) {
        if (choice < 4) {
            String token = choice < 2 ? fresh + Linearizability.EXPIRES : fresh;
            tokens.add(token);
            return new Asked("SET " + name + " " + token + " NX" + (choice < 2 ? " PX 40" : ""), true,
                    values -> values.putIfAbsent(name, token) == null ? "OK" : NIL);
        }
        if (random.nextInt(4) == 0) {
            return LargeCollection.delete(name);
        }
        String token = tokens.get(Math.max(0, tokens.size() - 1 - random.nextInt(3)));
        return new Asked("DELIFEQ " + name + " " + token, true, values -> values.remove(name, token) ? "1" : "0");
    }

    private static Asked queue(int choice, String from, String to, String fresh) {
        return switch (choice) {
            case 0, 1 -> new Asked("RPUSH " + from + " " + fresh, true, values -> push(values, from, fresh));
            case 2, 3 -> new Asked("LPOP " + from, true, values -> pop(values, from));
            case 4 -> range("LRANGE", from);
            default -> new Asked("LMOVE " + from + " " + to + " LEFT RIGHT", true, values -> {
                String moved = pop(values, from);
                if (!moved.equals(NIL)) {
                    push(values, to, moved);
                }
                return moved;
            });
        };
    }

    private Asked sortedSet(int choice, String fresh) {
        if (choice < 3) {
            return new Asked("ZPOPMIN " + name, true, values -> {
                String member = pop(values, name);
                return member.equals(NIL) ? "" : member + " " + member;
            });
        }
        return new Asked("ZADD " + name + " " + fresh + " " + fresh, true, values -> {
            values.merge(name, fresh, (old, _) -> Stream.of((old + " " + fresh).split(" ", -1))
                    .sorted(Comparator.comparingInt(Integer::parseInt)).collect(Collectors.joining(" ")));
            return "1";
        });
    }

    private Asked hash(int choice, String one, String other, String fresh) {
        return switch (choice) {
            case 0 -> new Asked("HDEL " + name + " " + one, true, values -> values.remove(one) == null ? "0" : "1");
            case 1 -> new Asked("HINCRBY " + name + " " + one + " 1", true, add(one, 1).meaning);
            case 2 -> new Asked("HLEN " + name, false, values -> Integer.toString(values.size()));
            default -> new Asked(String.join(" ", "HSET", name, one, fresh, other, fresh), true, values -> {
                int before = values.size();
                values.putAll(Map.of(one, fresh, other, fresh));
                return Integer.toString(values.size() - before);
            });
        };
    }

    /** Collections that soon have inodes, if their names have a hash tag. */
    private Asked renamed(int choice, String from, String to) {
        return switch (choice) {
            case 0, 1 -> grow(from);
            case 2 -> transaction(grow(from), new Asked("RENAME " + from + " " + to, true, values -> {
                values.put(to, values.remove(from));
                return "OK";
            }));
            case 3 -> count(from);
            case 4 -> {
                String member = tokens.get(Math.max(0, tokens.size() - 1 - random.nextInt(4)));
                yield kind == Kind.RENAMED_LIST
                        ? range("LRANGE", from)
                        : new Asked("SISMEMBER " + from + " " + member, false,
                                values -> values.getOrDefault(from, "").contains(member + " ") ? "1" : "0");
            }
            default -> LargeCollection.delete(from);
        };
    }

    private Asked grow(String key) {
        tokens.add("a" + serial);
        String elements = "a" + serial + " b" + serial + " c" + serial;
        boolean isSet = kind == Kind.RENAMED_SET;
        return new Asked((isSet ? "SADD " : "RPUSH ") + key + " " + elements, true, values -> {
            String count = push(values, key, elements);
            return isSet ? "3" : count;
        });
    }

    private Asked count(String key) {
        return new Asked((kind == Kind.RENAMED_SET ? "SCARD " : "LLEN ") + key, false,
                values -> Integer.toString(values.containsKey(key) ? values.get(key).split(" ", -1).length : 0));
    }

    private static Asked accounts(int choice, String from, String to, String fresh) {
        return switch (choice) {
            case 0 -> get(from);
            case 1 -> add(from, 1);
            case 2 -> new Asked(String.join(" ", "MSET", from, fresh, to, fresh), true, values -> {
                values.putAll(Map.of(from, fresh, to, fresh));
                return "OK";
            });
            case 3 -> transferIfCovered(from, to);
            default -> transaction(add(from, -7), add(to, 7));
        };
    }

    /** A script whose changes depend on what it reads. */
    private static Asked transferIfCovered(String from, String to) {
        String code = "if tonumber(redis.call('GET',KEYS[1]) or 0) < 7 then return 'poor' end"
                + " redis.call('INCRBY',KEYS[1],-7) return redis.call('INCRBY',KEYS[2],7)";
        return new Asked(Requests.script(code, from, to), true, values -> {
            if (Long.parseLong(values.getOrDefault(from, "0")) < 7) {
                return "poor";
            }
            add(from, -7).meaning.apply(values);
            return add(to, 7).meaning.apply(values);
        });
    }

    private static Asked transaction(Asked first, Asked second) {
        return new Asked(Requests.transaction(first.lines, second.lines), first.writes,
                values -> first.meaning.apply(values) + " " + second.meaning.apply(values));
    }

    private static Asked get(String key) {
        return getAll("GET", List.of(key));
    }

    private static Asked getAll(String command, List<String> keys) {
        return new Asked(command + " " + String.join(" ", keys), false,
                values -> keys.stream().map(key -> values.getOrDefault(key, NIL)).collect(Collectors.joining(" ")));
    }

    private static Asked range(String command, String key) {
        return new Asked(command + " " + key + " 0 -1", false, values -> values.getOrDefault(key, ""));
    }

    private static Asked set(String key, String value) {
        return new Asked("SET " + key + " " + value, true, values -> {
            values.put(key, value);
            return "OK";
        });
    }

    private static Asked add(String key, int amount) {
        return new Asked("INCRBY " + key + " " + amount, true, values -> {
            String sum = Long.toString(Long.parseLong(values.getOrDefault(key, "0")) + amount);
            values.put(key, sum);
            return sum;
        });
    }

    private static String push(Map<String, String> values, String key, String element) {
        String list = (values.getOrDefault(key, "") + " " + element).strip();
        values.put(key, list);
        return Integer.toString(list.split(" ", -1).length);
    }

    private static String pop(Map<String, String> values, String key) {
        String[] parts = values.getOrDefault(key, NIL).split(" ", 2);
        values.compute(key, (_, _) -> parts.length == 1 ? null : parts[1]);
        return parts[0];
    }
}
