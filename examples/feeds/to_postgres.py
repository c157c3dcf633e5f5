"""Keeps a table of PostgreSQL equal to the hashes of the feed `feed:orders`. See docs/feeds.md.

It acknowledges entries after their commit, and begins with those that it had not acknowledged, so it can be killed at
any time. Run one copy of it. PostgreSQL takes no binary text, so such bytes are stored as \\xNN.
"""
import psycopg, redis, time
from psycopg.types.json import Jsonb

ringtail = redis.Redis(protocol=2, socket_timeout=None)
postgres = psycopg.connect()
postgres.execute("CREATE TABLE IF NOT EXISTS orders (key bytea, fields jsonb, EXCLUDE USING hash (key WITH =))")
postgres.commit()

def text(data):
    return data.decode(errors="backslashreplace").replace("\0", "\\x00")

def apply(entry):
    if entry[b"event"] == b"reset":
        postgres.execute("DELETE FROM orders")
        return
    key = entry[b"key"]
    postgres.execute("DELETE FROM orders WHERE key = %s", (key,))
    if entry.get(b"type") == b"hash":
        fields = {name[6:]: value for name, value in entry.items() if name.startswith(b"field:")}
        if not fields and ringtail.type(key) == b"hash":
            fields = ringtail.hgetall(key)
        row = {text(name): text(value) for name, value in fields.items()}
        postgres.execute("INSERT INTO orders VALUES (%s, %s)", (key, Jsonb(row)))

def follow():
    if not any(group["name"] == b"postgres" for group in ringtail.xinfo_groups("feed:orders")):
        ringtail.xgroup_create("feed:orders", "postgres", 0)
    start = "0"
    while True:
        [(_, entries)] = ringtail.xreadgroup("postgres", "only", {"feed:orders": start}, count=500, block=0)
        for _, entry in entries:
            apply(entry)
        postgres.commit()
        if entries:
            ringtail.xack("feed:orders", "postgres", *(id for id, _ in entries))
        else:
            start = ">"

while True:
    try:
        follow()
    except redis.RedisError as error:  # such as NOGROUP after FLUSHDB, or a restart
        print(error)
        postgres.rollback()
        time.sleep(1)
