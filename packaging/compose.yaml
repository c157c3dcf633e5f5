# Three nodes on one machine: see docs/kubernetes.md. Before the first start, write secrets.conf beside this file:
#
#   requirepass "a long password"
#   cluster-secret "another secret"
#
# User 10001 must be able to read that file.
name: ringtail

x-node: &node
  image: ${RINGTAIL_IMAGE:-ringtail:0.5.0-SNAPSHOT}
  # The image is the one that you have loaded or pulled.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # memory-limit is a quarter of this.
  mem_limit: 2g
  stop_grace_period: 2m
  secrets:
    - {source: secrets, target: ringtail.conf}
  networks:
    default:
      # This name has the addresses of all three nodes.
      aliases: [ringtail]
  healthcheck:
    test: [CMD, ringtail, health]
    interval: 10s
    timeout: 10s
    start_period: 30m

services:
  ringtail-1:
    <<: *node
    command: --announce-address=ringtail-1 --join=ringtail:16379 --bootstrap-expect=3 --sentinel-port=26379
    volumes: ["data-1:/data"]
    ports: ["127.0.0.1:6379:6379"]
  ringtail-2:
    <<: *node
    command: --announce-address=ringtail-2 --join=ringtail:16379 --bootstrap-expect=3 --sentinel-port=26379
    volumes: ["data-2:/data"]
    ports: ["127.0.0.1:6380:6379"]
  ringtail-3:
    <<: *node
    command: --announce-address=ringtail-3 --join=ringtail:16379 --bootstrap-expect=3 --sentinel-port=26379
    volumes: ["data-3:/data"]
    ports: ["127.0.0.1:6381:6379"]

secrets:
  secrets: {file: ./secrets.conf}

volumes:
  data-1:
  data-2:
  data-3:
