"""The clients of Python for ClientsSoak, with the settings of docs/clients.md. Arguments: the client, then the nodes."""
import itertools
import os
import socket
import sys
import threading
import time

import redis
from celery import Celery

kind, *hosts = sys.argv[1:]


def say(word, number):
    os.write(1, f"{word} {number}\n".encode())


def repeat(word, step):
    for number in itertools.count():
        try:
            step(number)
            say(word, number)
        except Exception as error:
            print(repr(error), file=sys.stderr, flush=True)
        time.sleep(0.05)


if kind == "redis-py":
    sentinel = redis.Sentinel([(host, 26379) for host in hosts], socket_timeout=1, socket_connect_timeout=1)
    client = sentinel.master_for("mymaster")
    repeat("done", lambda _: client.incr(kind))
elif kind == "haproxy":
    client = redis.Redis("127.0.0.1", int(os.environ["RINGTAIL_LISTEN"].split(":")[1]), socket_timeout=1)
    repeat("done", lambda _: client.incr(kind))
else:
    app = Celery(broker=";".join(f"sentinel://{host}:26379" for host in hosts))
    timeouts = {"socket_timeout": 1, "socket_connect_timeout": 1}
    keepalive = {socket.TCP_KEEPIDLE: 1, socket.TCP_KEEPINTVL: 1, socket.TCP_USER_TIMEOUT: 2000}
    app.conf.broker_transport_options = {"master_name": "mymaster", "sentinel_kwargs": timeouts, **timeouts,
                                         "socket_keepalive": True, "socket_keepalive_options": keepalive}

    @app.task(name="job")
    def job(number):
        say("done", number)

    threading.Thread(target=repeat, args=("sent", job.delay), daemon=True).start()
    app.Worker(pool="solo", without_mingle=True, without_gossip=True, quiet=True, redirect_stdouts=False).start()
