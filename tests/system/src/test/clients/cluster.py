"""redis-py in cluster mode, for ClusterClientsSoak. Argument: a node's port. Prints a line for each error."""
import itertools
import sys
import time

import redis

client = redis.RedisCluster(host="127.0.0.1", port=int(sys.argv[1]), socket_timeout=2)
for number in itertools.count():
    key = f"redis-py:{number}"
    try:
        client.set(key, "value")
        value = client.get(key) if number % 2 else client.pipeline().get(key).execute()[0]
        assert value == b"value", f"read {value}"
    except Exception as error:
        print(repr(error), flush=True)
    time.sleep(0.05)
