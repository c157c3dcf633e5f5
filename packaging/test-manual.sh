#!/usr/bin/env bash
# Runs the commands of an archive's manual with that archive's program. Needs root. Called by test.sh.
#
#   test-manual.sh ARCHIVE REDIS-SERVER WEED
#
# A step names a command by a pattern, and runs the page's own text with the placeholders filled in. The test fails if
# a page has a command that no step runs and that is not listed in not_run.
#
# The test has its own root directory, network and processes, so the manual's paths and addresses are safe to use. All
# "machines" are addresses of the loopback device, and SeaweedFS stands in for S3. All servers end with the test.
set -euo pipefail

pages=(README.md docs/{installation,operations,backup,migration}.md)
patience_seconds=120

not_run=(
  # These need the source, and build or test it.
  './ringtail '{build,package,test,'test --long','soak 30'}
  # These need a Mac.
  'brew install bash openjdk maven'
  # These need systemd. test-deb.sh installs and runs the package.
  'apt '{'install ./ringtail_VERSION_amd64.deb',remove,purge} 'systemctl '{start,restart,edit}' ringtail'
  'journalctl -u ringtail'
  # These need a container engine. test-image.sh runs the image.
  'docker load -i *' 'docker run -d --name ringtail *' 'check --data-dir /data'
  # These are settings and output.
  '[[]Service]' {MemoryMax,LimitNOFILE,TimeoutStopSec,LoadCredential}'=*' 'include /run/*' 'dump-back-length narrow'
  'psync-json no' 'in sync' 'sound again'
  # These only name a command in a sentence.
  'ringtail '{backup,datacenter,'log repair','import redis://…'} 'export --target ringtail' 'kill -9' 'WAIT 1'
  'REPLICAOF host port' 'JSON.SET key $' 'SET … KEEPTTL' 'DEBUG DIGEST-VALUE key …' RT.{KEYSPACE,REMOVE}
)

declare -A placeholders=() taken=()
nodes=()

fail() {
  tail -n 8 /logs/* >&2 || true
  printf 'ringtail: the manual fails: %s\n' "$*" >&2
  exit 1
}

# Prints each line of a code block, and each code span that has several words or is an RT. command.
commands_of() {
  perl -0777 -ne '
    s/ *\\\n */ /g;
    s/^ *```.*?\n(.*?)^ *```/$1 =~ s|^|    |gmr/gmse;
    print "$1\n" while s/^ {4,}(\S.*?)( +# .*)?$//m;
    print "$_\n" for grep { m{^[\w./].* |^RT\.\w} } map { s/\s+/ /gr } /`([^`]+)`/g' | sort -u
}

# Sets command to the one command that matches the pattern $1, with its placeholders filled in.
take() {
  local found=() word
  for command in "${commands[@]}"; do [[ $command != $1 ]] || found+=("$command"); done
  ((${#found[@]} == 1)) || fail "${#found[@]} commands match '$1': ${found[*]}"
  command=${found[0]}
  taken[$command]=yes
  for word in "${!placeholders[@]}"; do command=${command//"$word"/"${placeholders[$word]}"}; done
  printf '%s\n' "$command" >> /logs/commands
}

# Whether the command line $1 succeeds, and its output contains the pattern $2. Sets output.
prints() {
  output=$(timeout "$patience_seconds" bash -c "$1" 2>&1 < /dev/null) && [[ $output == *${2:-}* ]]
}

check() { prints "$@" || fail "'$1' should succeed and print '${2:-}', and printed: $output"; }

await() {
  local give_up=$((SECONDS + patience_seconds))
  until prints "$@"; do
    ((SECONDS < give_up)) || fail "'$1' never succeeded with '${2:-}', and last printed: $output"
    sleep 0.2
  done
}

run() { take "$1"; check "$command" "${2:-}"; }

# Like run, for a Redis command to 10.0.0.$1.
send() { take "$2"; check "redis-cli -e -h 10.0.0.$1 $command" "$3"; }

# Starts the command that matches $1, with its output in /logs/$2.
start() {
  take "$1"
  : > "/logs/$2"
  bash -c "exec $command" >> "/logs/$2" 2>&1 &
}

stop() {
  kill "$1"
  await "! kill -0 $1"
  wait "$1" || fail "a process ended with $? after SIGTERM"
}

# Starts the node 10.0.0.$1. The nodes share a machine, so each gets an address and a directory of its own.
start_node() {
  placeholders[FILE]="ringtail.conf --bind 10.0.0.$1 --memory-limit 128mb --warm-up-max 0"
  (($1 == 1)) || placeholders[FILE]+=" --data-dir node-$1"
  start 'ringtail server FILE' "node-$1"
  nodes[$1]=$!
}

await_node() {
  await "cat /logs/node-$1" Ready.
  placeholders[THAT-NODE]=10.0.0.$1
  take 'ringtail health *'
  await "$command"
}

await_moves() {
  take RT.TRANSFERS
  await "redis-cli --json -h 10.0.0.1 $command" '"settled"*"leaving":[[]]'
}

first_steps() {
  run 'tar -xzf ringtail-*'
  ln -s "$PWD"/ringtail-*/bin/ringtail .
  PATH=$PWD:$PATH
  start 'ringtail-VERSION-*/ringtail server' single
  await 'redis-cli PING' PONG
  run 'redis-cli SET *' OK
  stop $!
  start './ringtail server' single
  await 'redis-cli GET greeting' hello
  run 'ringtail status' 127.0.0.1
  run 'redis-cli --rdb *' success
  check 'redis-cli SAVE' OK
  stop $!

  placeholders[DIR]=data
  placeholders[FILE]=$(find data -name '*.sst' -print -quit)
  run 'ringtail check *' 'everything is well'
  run 'ringtail log repair --*'
  run 'ringtail log dump *'
  run 'ringtail sstable dump *' greeting

  run './ringtail cluster --help' restart
  run './ringtail cluster up *'
  run 'redis-cli -p 17101 *' OK
  run './ringtail cluster kill *'
  run 'redis-cli -p 17102 *' OK
  run './ringtail cluster restart *'
  run 'redis-cli -p 17103 *' 'still here'
  run './ringtail cluster down *'
  check '! redis-cli -p 17101 PING'
}

three_nodes() {
  local setting node
  for setting in bind data-dir requirepass cluster-secret join bootstrap-expect; do
    take "$setting *"
    printf '%s\n' "$command" >> ringtail.conf
  done
  take 'export REDISCLI_AUTH=*'
  eval "$command"
  for node in 1 2 3; do start_node "$node"; done
  for node in 1 2 3; do await_node "$node"; done
  send 1 'CLUSTER NODES' 10.0.0.3
}

migration() {
  export RINGTAIL_SOURCE_AUTH=$REDISCLI_AUTH
  "$redis_server" --bind 10.0.0.9 --bind-source-addr 10.0.0.9 --dir /tmp \
    --requirepass "$REDISCLI_AUTH" --masterauth "$REDISCLI_AUTH" > /logs/redis &
  await 'redis-cli -h 10.0.0.9 PING' PONG
  check 'redis-cli -h 10.0.0.9 SET origin redis' OK
  run 'ringtail import dump.rdb *'
  start 'ringtail import redis://*6379 --host *' import
  await 'cat /logs/import' 'in sync'
  stop $!
  check 'redis-cli -h 10.0.0.2 MGET greeting origin' 'hello?redis'
  run 'ringtail import * --only-indexes *'
  run 'ringtail export *'
  check 'grep -q origin dump.rdb'
  run 'redis-cli * REPLICAOF *' OK
  take 'INFO replication'
  await "redis-cli -h 10.0.0.1 $command" state=online
  send 1 'RT.SWITCHOVER 10*' OK
  send 9 'REPLICAOF NO ONE' OK
  check 'redis-cli -h 10.0.0.9 GET greeting' hello
  send 1 'RT.SWITCHOVER ABORT' OK
}

last_backup_time() {
  redis-cli -h 10.0.0.1 INFO persistence | tr -d '\r' | sed -n 's/^last_backup_time://p'
}

backups() {
  run 'ringtail backup /backups --host *'
  send 1 'INFO persistence' 'last_backup_age_seconds:[0-9]'
  run 'ringtail backup * --verify'
  run 'ringtail backup * --prune *'
  run 'ringtail backup * --list' 'T*Z'
  placeholders[2030-01-31T14:05:00Z]=$(grep -oE '[0-9-]+T[0-9:.]+Z' <<< "$output" | tail -n 1)
  run 'ringtail restore /backups --at *' 10.0.1.3
  check 'ringtail check --data-dir new/node-1/data' 'everything is well'
  run 'ringtail restore * --nodes 127.*'
  run 'ringtail cluster up --dir *'
  check 'redis-cli -p 7001 GET greeting' hello
  check 'ringtail cluster down --dir trial'
}

bucket() {
  local store follower time
  run 'openssl rand *'
  take 'export AWS_*'
  eval "${command//…/test}"
  export AWS_ENDPOINT_URL=http://127.0.0.1:8333 AWS_EC2_METADATA_DISABLED=true
  "$weed" -logtostderr server -dir=/tmp -ip=127.0.0.1 -master.telemetry=false -master.peers=none -s3 \
    -master.volumeSizeLimitMB=64 -volume.max=32 -volume.minFreeSpace=0 > /logs/s3 2>&1 &
  store=$!
  await ': < /dev/tcp/127.0.0.1/8333'
  check "'$weed' shell -master=127.0.0.1:9333 <<< 's3.bucket.create -name bucket'" created
  time=$(last_backup_time)
  start 'ringtail backup s3:*' follow
  follower=$!
  export -f last_backup_time
  await "((\$(last_backup_time) > $time))"
  # SIGTERM interrupts the first backup, and ends the tool well only once it follows the logs.
  time=$(last_backup_time)
  await "redis-cli -h 10.0.0.1 INCR followed && ((\$(last_backup_time) > $time))"
  stop "$follower"
  check 'ringtail backup s3://bucket/prod --encryption-key-file backup.key --list'
  placeholders[2030-01-31T14:05:00Z]=$(grep -oE '[0-9-]+T[0-9:.]+Z' <<< "$output" | tail -n 1)
  rm -r data
  run 'ringtail restore s3:*'
  check_restored data
  kill "$store"
}

# Checks that a single node serves the data in directory $1.
check_restored() {
  ringtail server --data-dir "$1" --requirepass "$REDISCLI_AUTH" > /logs/single 2>&1 &
  await 'redis-cli GET origin' redis
  stop $!
}

changes_of_nodes() {
  stop "${nodes[1]}"
  run 'tar * -czf *'
  rm -r /var/lib/ringtail
  run 'tar -C * -xzf *'
  start_node 1
  await_node 1

  placeholders[' ID']=" $(redis-cli -h 10.0.0.3 CLUSTER MYID)"
  send 1 RT.REGROUP OK
  await_moves
  check 'redis-cli -h 10.0.0.1 RT.TRANSFERS PAUSE' OK
  send 1 'RT.WEIGHT *' OK
  send 3 RT.LEAVE OK
  send 3 'RT.LEAVE CANCEL' OK
  send 1 'RT.REMOVE ID' OK
  send 1 'RT.REMOVE ID CANCEL' OK
  check 'redis-cli -h 10.0.0.1 RT.TRANSFERS RESUME' OK

  start_node 4
  await_node 4
  placeholders[OLD-ID]=${placeholders[' ID']}
  placeholders[NEW-ID]=$(redis-cli -h 10.0.0.4 CLUSTER MYID)
  send 1 'RT.REPLACE *' OK
  placeholders+=([HOST,HOST,HOST]=10.0.0.1,10.0.0.2,10.0.0.4 [A-NODE-THAT-STAYS]=10.0.0.1 [DIR]=node-3)
  run 'ringtail shrink *'
  await 'redis-cli -h 10.0.0.3 GET greeting' CLUSTERDOWN
  stop "${nodes[3]}"
  run 'ringtail recycle *'
  check '[[ ! -e node-3/topology ]]'
  send 1 'RT.KEYSPACE SET *' OK
  await_moves
}

disasters() {
  stop "${nodes[2]}"
  stop "${nodes[4]}"
  await 'redis-cli -h 10.0.0.1 INFO cluster' members_down:2
  placeholders[SURVIVOR]=10.0.0.1
  run 'ringtail recover --dry-run *'
  run 'ringtail recover --host *'
  check 'redis-cli -h 10.0.0.1 GET greeting' hello
  stop "${nodes[1]}"
  rm -r /var/lib/ringtail
  run 'ringtail restore /backups --data-dir /var/*'
  check_restored /var/lib/ringtail
}

check_that_none_is_left() {
  local pattern left=()
  for pattern in "${not_run[@]}"; do take "$pattern"; done
  for command in "${commands[@]}"; do [[ -n ${taken[$command]:-} ]] || left+=("'$command'"); done
  ((${#left[@]} == 0)) || fail "neither run nor listed in not_run: ${left[*]}"
}

# Runs this script again, in a root directory in memory that has only the system's programs and the arguments.
enter_own_root() {
  local root=/dev/shm path address
  ip link set lo up
  for address in 10.0.0.{1,2,3,4,9}; do ip address add "$address/32" dev lo; done
  mount -t tmpfs tmpfs "$root"
  mkdir -p "$root"/{tmp,logs,operator,var/lib}
  for path in /{bin,sbin,lib*,usr,etc,dev,sys,proc} "${redis_server%/bin/*}" "${weed%/bin/*}"; do
    mkdir -p "$root$path"
    mount --bind -o ro "$path" "$root$path"
  done
  cp "$0" "$archive" "$root/operator"
  exec chroot "$root" env -i -C /operator LANG=C.UTF-8 "PATH=${redis_server%/*}:/usr/bin:/bin" \
    bash "${0##*/}" "${archive##*/}" "$redis_server" "$weed" inside
}

archive=$1 redis_server=$2 weed=$3
(($$ == 1)) || exec unshare --mount --net --pid --mount-proc --kill-child bash "$0" "$1" "$2" "$3"
[[ ${4:-} == inside ]] || enter_own_root

name=${archive%.tar.gz}
placeholders[ringtail-VERSION-linux-x86_64]=$name
mapfile -t commands < <(tar -xzOf "$archive" "${pages[@]/#/$name/}" | commands_of)
first_steps
three_nodes
migration
backups
bucket
changes_of_nodes
disasters
check_that_none_is_left
