# ./ringtail test frameworks: runs the programs of examples/search, which search through Redis OM, LangGraph.js,
# LangChain.js, Spring AI, LangChain4j and RedisVL. Sourced by the script ringtail.

frameworks=$home/target/frameworks

# Installs the libraries into a copy of the programs, so that nothing is written beside their sources.
install_frameworks() {
  local program library redisvl=0.16
  need_maven
  for program in node npm micromamba; do
    command -v "$program" > /dev/null || fail "the test of the frameworks needs the program $program"
  done
  say "installing the frameworks into $frameworks"
  mkdir -p "$frameworks"
  cp -R "$home/examples/search/." "$frameworks"
  cd "$frameworks"
  npm install --silent --no-package-lock --ignore-scripts --no-audit --no-fund
  for library in spring-ai langchain4j; do
    cmp -s "$library.xml" "$library.resolved" && continue
    JAVA_HOME=$java_home mvn -B -q -f "$library.xml" "-Dmdep.outputFile=$library.classpath" \
      org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath
    cp "$library.xml" "$library.resolved"
  done
  python=$frameworks/redisvl-$redisvl/bin/python
  [[ -x $python ]] \
    || micromamba create -q -y -p "$frameworks/redisvl-$redisvl" --override-channels -c conda-forge "redisvl=$redisvl"
}

# Runs one program against the address $2. What it prints is shown only if it fails.
run_framework() {
  local program=$1 address=$2 command output
  case $program in
    *.mjs) command=(node) ;;
    *.py) command=("$python") ;;
    */SpringAi*) command=("$java" -cp "$(< spring-ai.classpath)") ;;
    */LangChain4j*) command=("$java" -cp "$(< langchain4j.classpath)") ;;
  esac
  if output=$("${command[@]}" "$program" "redis://$address" 2>&1); then
    printf 'ok      %s at %s\n' "$program" "$address"
  else
    printf 'FAILED  %s at %s\n%s\n' "$program" "$address" "$output"
    return 1
  fi
}

# Runs all programs. They take turns among the addresses, which are nodes of one cluster.
run_frameworks() {
  local program addresses=("$@") turn=0 status=0
  for program in redis-om.mjs langgraph.mjs langchain.mjs document-search.mjs redisvl_index.py semantic_cache.py \
    src/SpringAiExample.java src/LangChain4jExample.java; do
    run_framework "$program" "${addresses[turn++ % $#]}" || status=1
  done
  return "$status"
}

# Runs all programs on a new cluster of $1 nodes. It is a subshell, so that its trap stops the cluster in any case.
run_frameworks_on_cluster() (
  local count=$1 first_port=17301 directory=$frameworks/cluster-$1 addresses=() index
  for ((index = 0; index < count; index++)); do addresses+=("127.0.0.1:$((first_port + index))"); done
  [[ ! -d $directory ]] || "$home/ringtail" cluster down --dir "$directory" --wipe > /dev/null
  trap '"$home/ringtail" cluster down --dir "$directory" > /dev/null' EXIT
  say "starting a cluster of $count in $directory"
  "$home/ringtail" cluster up --dir "$directory" --nodes "$count" --port "$first_port" > /dev/null || exit
  run_frameworks "${addresses[@]}"
)

# The words may be the addresses of running nodes, as HOST:PORT. Without them, one node is started and then three.
test_frameworks() {
  local python status=0
  # The libraries of LangChain send traces to a service if one of these variables says so.
  unset LANGSMITH_TRACING LANGSMITH_TRACING_V2 LANGCHAIN_TRACING LANGCHAIN_TRACING_V2
  install_frameworks
  if (($# > 0)); then
    run_frameworks "$@" || status=1
  else
    run_frameworks_on_cluster 1 || status=1
    run_frameworks_on_cluster 3 || status=1
  fi
  return "$status"
}
