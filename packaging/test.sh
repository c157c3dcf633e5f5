# ./ringtail package test: installs each package as its users do, and runs it. Sourced by package.sh.

# Sends a command to port $1 and prints the reply without the ends of its lines; fails where nobody listens.
ask() {
  local connection
  { exec {connection}<> "/dev/tcp/127.0.0.1/$1"; } 2> /dev/null || return 1
  printf '%s\r\nQUIT\r\n' "${*:2}" >&"$connection"
  timeout 30 tr -d '\r\n' <&"$connection"
  exec {connection}>&-
}

# Runs a function of this file in the network of process $1.
within() {
  nsenter --target "$1" --net bash -c "$(declare -f ask await_pong); \"\$@\"" within "${@:2}"
}

# Prints the number of the process that process $1 starts first.
first_child() {
  local child tries
  for ((tries = 0; tries < 1000; tries++)); do
    if child=$(pgrep --parent "$1"); then printf '%s' "$child"; return; fi
    sleep 0.01
  done
  fail "process $1 has started nothing"
}

# Waits until the server of process $1, which logs to the file $2, listens, at most five minutes. Sets port.
# Such a server is started with "--port 0": a port that was free before may be another program's by then.
await_port() {
  local tries
  for ((tries = 0; tries < 10000; tries++)); do
    port=$(listening_port "$2")
    [[ -z $port ]] || return 0
    kill -0 "$1" 2> /dev/null || return 1
    sleep 0.03
  done
  return 1
}

expect() {
  [[ $2 == $3 ]] || fail "$1 is '$2' and not '$3'"
}

expect_manual() {
  local file
  for file in README.md docs/installation.md packaging/{haproxy.cfg,compose.yaml,chart/{Chart.yaml,alerts.yml}}; do
    [[ -s $1/$file ]] || fail "$1 lacks $file"
  done
  local link
  while IFS=: read -r file link; do
    [[ -e ${file%/*}/$link ]] || fail "$file has a dead link to $link"
  done < <(grep -roP --include='*.md' '\]\(\K[\w./-]+(?=[#)])' "$1")
}

# Waits until a server on port $1 answers, at most a minute, and prints how many milliseconds went by since $2.
await_pong() {
  local since=${2/./} now give_up=$((${EPOCHREALTIME/./} + 60000000))
  for (( ; ; )); do
    now=${EPOCHREALTIME/./}
    [[ $(ask "$1" PING) != +PONG* ]] || break
    ((now < give_up)) || return 1
    sleep 0.01
  done
  printf '%d' $(((now - since) / 1000))
}

# Ends the servers that a failed test has left, and deletes what tests have made.
end_tests() {
  jobs -p | xargs -r kill -KILL 2> /dev/null || true
  wait
  [[ -z ${control_group:-} ]] || find "$control_group" -depth -type d -exec rmdir {} +
  chmod -R u+w "$work"
  rm -rf "$work"
}

test_packages() {
  work=$(mktemp -d)
  chmod 755 "$work"
  trap end_tests EXIT
  test_clone
  test_archive
  if [[ $(id -u) == 0 ]]; then
    test_manual
    test_image
    test_deb
  else
    say "SKIPPED: the manual's commands, the Debian package and the container image, because they need root"
  fi
}

# What a new user does: clones the repository and starts a server, which builds what is needed.
test_clone() {
  local place="$work/a clone" port server millis
  if ! git -C "$home" rev-parse --git-dir > /dev/null 2>&1; then
    say "SKIPPED: starting from a clone, because $home is no clone itself"
    return
  fi
  git clone -q "file://$home" "$place"
  millis=$EPOCHREALTIME
  "$place/ringtail" server --port 0 --data-dir "$work/clone-data" > "$work/log" 2>&1 &
  server=$!
  await_port "$server" "$work/log" && millis=$(await_pong "$port" "$millis") \
    || { cat "$work/log" >&2; fail "the server of a clone does not answer"; }
  expect 'SET' "$(ask "$port" SET key value)" '+OK*'
  kill "$server"
  wait "$server" || fail "the server of a clone ended with $?"
  say "a clone works: the first PONG came after $millis ms"
}

# A read-only program, run by a user who does not own it, through a link, with no other Java to be found.
test_archive() {
  local place="$work/a place" port as=() command server millis reply status=0
  [[ $(id -u) != 0 ]] || as=(setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs)
  mkdir -p "$place" "$work/home"
  tar -xzf "$archive" -C "$place"
  chmod -R a-w "$place"
  chmod 777 "$work/home"
  expect_manual "$place/$name"
  ln -s "$place/$name/bin/ringtail" "$work/ringtail"
  command=("${as[@]}" env -i PATH=/usr/bin:/bin "$work/ringtail")
  cd "$work/home"

  millis=$EPOCHREALTIME
  "${command[@]}" server --port 0 > "$work/log" 2>&1 &
  server=$!
  await_port "$server" "$work/log" && millis=$(await_pong "$port" "$millis") \
    || { cat "$work/log" >&2; fail "the archive's server does not answer"; }
  expect 'SET' "$(ask "$port" SET key value)" '+OK*'
  expect 'the Java that runs' "$(readlink "/proc/$server/exe")" "$place/$name/runtime/bin/java"
  grep -q ' INFO ' "$work/log" || fail "the archive's server logs nothing"
  # That of jffi is, which Ringtail can do without.
  ! grep '/tmp/.*\.so' "/proc/$server/maps" | grep -vF -e "$place" -e jffi || fail "native code was unpacked to /tmp"
  kill "$server"
  wait "$server" || status=$?
  expect 'the exit code after SIGTERM' "$status" 0
  expect "what 'check' says" "$("${command[@]}" check --data-dir data)" '*everything is well'
  "${command[@]}" log dump --help > /dev/null
  "${command[@]}" sstable dump --help > /dev/null
  port=$(free_ports 3)
  "${command[@]}" cluster up --port "$port" > "$work/log" || fail "no cluster could be started: $(< "$work/log")"
  reply=$(ask $((port + 2)) PING) || true
  "${command[@]}" cluster down --wipe > /dev/null
  expect 'PING of the third node' "$reply" '+PONG*'
  [[ -z $(find "$place" -newer "$work/ringtail") ]] || fail "the program wrote to its own folder"
  cd "$home"
  say "the archive works; first PONG after $millis ms"
  test_older_processor "$place/$name"
}

test_manual() {
  . "$packaging/suite.sh"
  conda_program RINGTAIL_REDIS_8_8 redis-server 8.8 redis-server
  conda_program RINGTAIL_SEAWEEDFS seaweedfs 4.18 weed
  if [[ ! -v RINGTAIL_REDIS_8_8 || ! -v RINGTAIL_SEAWEEDFS ]]; then
    say "SKIPPED: the manual's commands, which need Redis and SeaweedFS"
    return
  fi
  "$packaging/test-manual.sh" "$archive" "$RINGTAIL_REDIS_8_8" "$RINGTAIL_SEAWEEDFS"
  say "the manual's commands work"
}

# Runs the program in directory $1 on a processor without AVX. It has to use its cache of classes there.
test_older_processor() {
  local server port
  if [[ $kernel_arch != x86_64 ]] || ! command -v qemu-x86_64 > /dev/null; then
    say "SKIPPED: running on an older processor, which needs x86-64 and the package qemu-user"
    return
  fi
  printf '#!/usr/bin/env bash\nexec qemu-x86_64 -cpu Westmere %q "$@"\n' "$1/runtime/bin/java" > "$work/older-java"
  chmod 755 "$work/older-java"
  # The emulator does not follow a program that it starts, so it takes the place of Java in a copy of the launcher.
  sed "s:^program=.*:program=\$PROGRAM:; s:^java=.*:java=$work/older-java:" "$1/bin/ringtail" > "$work/older-ringtail"
  PROGRAM=$1 RINGTAIL_JAVA_OPTS="-XX:AOTMode=on -XX:ErrorFile=$work/crash.log" bash "$work/older-ringtail" \
    server --port 0 --data-dir "$work/older-data" --memory-limit 64mb --warm-up-max 0 > "$work/log" 2>&1 &
  server=$!
  await_port "$server" "$work/log" && await_pong "$port" "$EPOCHREALTIME" > /dev/null \
    || { cat "$work/log" >&2; fail "the server does not answer on an older processor"; }
  expect 'SET on an older processor' "$(ask "$port" SET key value)" '+OK*'
  kill "$server"
  wait "$server" || fail "the server on an older processor ended with $?"
  say "the archive works on an older processor"
}
