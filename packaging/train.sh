# Makes the cache of classes, from which the JVM loads Ringtail faster. Sourced by the script ringtail; uses the functions and variables of that script.

# Prints the first of as many ports, each free and free 10000 above, where a local cluster has its nodes talk to each other.
free_ports() {
  local first port
  for ((first = 21101; first < 22000; first += 20)); do
    for ((port = first; port < first + $1; port++)); do
      ! (: <> "/dev/tcp/127.0.0.1/$port" || : <> "/dev/tcp/127.0.0.1/$((port + 10000))") 2> /dev/null || continue 2
    done
    printf '%s' "$first"
    return 0
  done
  return 1
}

# Prints the port of the server that logs to the file $1; nothing before that server listens.
listening_port() {
  sed -n 's/^ *listening .*, port \([0-9]*\).*/\1/p' "$1" | head -n 1
}

# Makes the cache from what a JVM with the options $@ has recorded in the file $recorded. The cache gets its name when it is whole, because a server may be starting now.
make_cache() {
  class_path
  [[ -s $recorded ]] && "$java" "$@" -XX:AOTMode=create "-XX:AOTConfiguration=$recorded" "-XX:AOTCache=$cache.new" -cp "$reply" \
    && mv "$cache.new" "$cache"
}

# Makes the cache from one start of a server. This takes a few seconds, and later starts take half the time.
learn_classes() {
  local flags options data log=$target/train.log server port waited
  jvm_flags
  options=$reply
  heap_flags server
  read -r -a flags <<< "$options $reply"
  flags+=("${shared_flags[@]}")
  data=$(mktemp -d)
  recorded=$data/recorded
  # Ctrl-C does not reach what runs in the background.
  trap 'kill -KILL "$server" 2> /dev/null || true; rm -rf "$data"; exit 130' INT TERM
  : > "$log"
  class_path
  "$java" "${flags[@]}" -XX:AOTMode=record "-XX:AOTConfiguration=$recorded" -cp "$reply" io.ringtail.server.cli.Main \
    server --port 0 --data-dir "$data/data" >> "$log" 2>&1 &
  server=$!
  for ((waited = 0; waited < 600; waited++)); do
    ! grep -q '^Ready' "$log" && kill -0 "$server" 2> /dev/null || break
    sleep 0.1
  done
  port=$(listening_port "$log")
  have_answered "$port" >> "$log" 2>&1 || kill -KILL "$server" 2> /dev/null || true
  wait "$server" || true
  make_cache "${flags[@]}" >> "$log" 2>&1 || say "no cache of classes could be made (see $log): starts take a little longer"
  trap - INT TERM
  rm -rf "$data"
}

# Sends some commands to the server at port $1, and stops that server.
have_answered() (
  exec {connection}<> "/dev/tcp/127.0.0.1/$1"
  printf '%s\r\n' 'SET learning 1' 'GET learning' 'INCR learning' 'DEL learning' INFO SHUTDOWN >&"$connection"
  cat <&"$connection"
)

# Has a node live through what happens in a cluster, so that the JVM learns which classes a server needs. Later ones start faster, and do not stop to load classes when a
# node joins or leaves. Not needed to run.
train() {
  local data log flags port pid waited
  jvm_flags
  read -r -a flags <<< "$reply"
  data=$(mktemp -d)
  recorded=$data/recorded
  log=$target/train.log
  class_path
  local cluster=("$java" "${flags[@]}" "${shared_flags[@]}" -cp "$reply" io.ringtail.server.cli.Main cluster)
  bench_class_path
  local bench=("$java" "${flags[@]}" "${shared_flags[@]}" -XX:TieredStopAtLevel=1 -cp "$reply" io.ringtail.bench.BenchMain bench)
  local load=("${bench[@]}" load --value-size 1000)
  end_training() {
    "${cluster[@]}" down --dir "$data" --wipe >> "$log" 2>&1 || true
    rm -rf "$data"
  }
  # Ctrl-C does not reach what runs in the background.
  trap 'end_training; exit 130' INT TERM
  if port=$(free_ports 4) && "${cluster[@]}" up --dir "$data" --nodes 3 --port "$port" -- --memory-limit 64mb > "$log" 2>&1; then
    {
      "${cluster[@]}" restart 1 --dir "$data" --java-option=-XX:AOTMode=record "--java-option=-XX:AOTConfiguration=$recorded"
      "${bench[@]}" train --ports "$port,$((port + 1)),$((port + 2))" || true
      # Each in turn writes and reads, so that there is some of both whatever the cluster is at.
      "${load[@]}" --port "$port" --pipeline 1,1,1,1,1,1,1 --seconds 2 &
      "${load[@]}" --port "$((port + 1))" --pipeline 1,1,1,1 --seconds 3.3 &
      "${cluster[@]}" add --dir "$data"
      "${cluster[@]}" settle --dir "$data"
      "${cluster[@]}" remove 4 --dir "$data"
      "${cluster[@]}" restart 3 --dir "$data"
      wait
      # It writes down what it knows as it ends, which takes longer than a server is given to stop.
      read -r pid _ < "$data/node-1/pid"
      kill "$pid"
      for ((waited = 0; waited < 600; waited++)); do
        kill -0 "$pid" 2> /dev/null || break
        sleep 0.1
      done
      cat "$data/node-1/log"
      make_cache "${flags[@]}" "${shared_flags[@]}"
    } >> "$log" 2>&1 || true
  fi
  end_training
  trap - INT TERM
  [[ -s $cache ]] || say "no cache of classes could be made (see $log): starts take a little longer"
}
