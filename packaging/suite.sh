# ./ringtail test: installs what the tests use, and runs them. Sourced by the script ringtail; uses the functions and variables of that script.

has_redis_tools() {
  command -v redis-cli > /dev/null && command -v redis-benchmark > /dev/null
}

# Installs what the tests use and what is missing of it, as root where there is apt-get. Without redis-tools the tests cannot be run; without the others some are skipped.
# The arguments name more programs, each of which has a package of its name.
test_tools() {
  local missing=() program
  for program in "$@"; do
    command -v "$program" > /dev/null || missing+=("$program")
  done
  # Where apt-get leaves out recommended packages, gcc comes without the headers of the C library.
  [[ " $* " != *' gcc '* || -e /usr/include/stdio.h ]] || missing+=(libc6-dev)
  has_redis_tools || missing+=(redis-tools)
  # Where its Debian package has it, and the tests look for it.
  [[ -e /usr/lib/$(uname -m)-linux-gnu/faketime/libfaketime.so.1 ]] || missing+=(libfaketime)
  if [[ $(id -u) == 0 ]]; then
    command -v ip > /dev/null || missing+=(iproute2)
    command -v iptables > /dev/null || missing+=(iptables)
  fi
  command -v strace > /dev/null || missing+=(strace)
  ((${#missing[@]} > 0)) || return 0
  if [[ $(id -u) == 0 ]] && command -v apt-get > /dev/null; then
    say "installing ${missing[*]}, which the tests use"
    apt-get install -y -qq "${missing[@]}" > /dev/null 2>&1 \
      || { apt-get update -qq && apt-get install -y -qq "${missing[@]}"; } > /dev/null 2>&1 \
      || say "${missing[*]} could not be installed; the tests that need them are skipped, and say so"
  else
    say "not installed: ${missing[*]} (apt-get install ${missing[*]}); the tests that need them are skipped, and say so"
  fi
  has_redis_tools \
    || fail "the tests use redis-cli and redis-benchmark: install redis-tools (apt-get install redis-tools) and try again."
}

# Sets the variable $1 to a program that tests use: the program $4 of version $3 of conda-forge's package $2.
conda_program() {
  local prefix=$home/target/references/$2-$3
  [[ ! -v $1 ]] || return 0
  if [[ ! -x $prefix/bin/$4 ]] && command -v micromamba > /dev/null; then
    say "installing $2 $3 from conda-forge into target/references, for the tests"
    timeout 40 micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$2=$3" > /dev/null 2>&1 \
      || rm -rf "$prefix"
  fi
  if [[ -x $prefix/bin/$4 ]]; then
    export "$1=$prefix/bin/$4"
  else
    say "$1 does not name $4 of $2 $3; the tests with it are skipped"
  fi
}

# Prints a line for each class of tests, and whatever is wrong; all that Maven says goes to the file $1.
summarize() {
  local line wrong=0
  while IFS= read -r line; do
    printf '%s\n' "$line" >&3
    case $line in
      *'Tests run: '*' -- in '*)
        wrong=0
        [[ $line == *'<<<'* ]] && wrong=1
        printf '%s\n' "${line#*] }" ;;
      '[INFO] Building Ringtail '*) printf '%s\n' "${line#*] }" ;;
      '[INFO] BUILD '* | '[INFO] Total time'*) printf '%s\n' "${line#*] }" ;;
      *'[apply] '*) printf '%s\n' "${line#*apply] }" ;;
      '[ERROR]'*) wrong=1; printf '%s\n' "$line" ;;
      '[INFO]'* | '[WARNING]'*) wrong=0 ;;
      *) ((wrong == 0)) || printf '%s\n' "$line" ;;
    esac
  done 3> "$1"
}

# Runs Maven with the words behind $1. All that it says goes to the file $1.
maven() {
  # Maven runs most of its code once, so the second compiler of its JVM does not pay.
  JAVA_HOME=$java_home MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" \
    mvn -B "${@:2}" 2>&1 < /dev/null | summarize "$1"
}

# Runs find with these words on the project's own files.
find_sources() {
  find . \( -name target -o -name node_modules -o -name .git -o -path ./images -o -path ./data \) -prune -o -type f "$@"
}

# Changes with any source, and with the options for Maven.
fingerprint() {
  { echo "$home $java_home ${options[*]}"; find_sources \( -path '*/src/*' -o -name pom.xml -o -name '*.md' \
    -o -path './tests/lists/*' -o -path './.mvn/*' -o -path ./ringtail \) -exec cksum {} + | sort; } | cksum
}

is_checked() {
  [[ -e target/pool/checked && $(< target/pool/checked) == "$(fingerprint)" ]]
}

# Compiles all modules and their tests with these words for Maven, and has them described in target/pool.
compile() {
  say "compiling; all that Maven says goes to target/test.log"
  rm -rf target/pool
  # Maven takes the first -T, so the caller's wins.
  maven target/test.log -P pool "-Dringtail.pool=$home/target/pool" "$@" "${options[@]}" -T 2
}

listed() {
  grep -v '^#' "tests/lists/$1.txt"
}

# Passes on the lines that the list $1 does not have.
without() {
  grep -vxFf "tests/lists/$1.txt"
}

all_classes() {
  find_sources -path '*/src/test/java/*Test.java' -not -path './examples/*' -print | sort | sed 's:.*/src/test/java/::'
}

# Sets seed from the last commit that has changed Java code. So a run can be repeated, and each change meets other cases.
choose_seed() {
  local commit
  commit=$(git log -1 --format=%H -- '*.java' 2> /dev/null) || true
  seed=$((16#0${commit:0:7}))
  [[ -n $commit ]] || seed=$RANDOM
  [[ ! " ${options[*]} " =~ ' -Dringtail.seed='(-?[0-9]+) ]] || seed=${BASH_REMATCH[1]}
}

# Runs the classes that the standard input names. $1 names the file that keeps their times.
pool() {
  local classes option properties=("-Dringtail.seed=$seed")
  classes=$(cat)
  # These tests end before the JVM's second compiler pays.
  [[ $1 != quick ]] || properties+=(-XX:TieredStopAtLevel=1)
  for option in "${options[@]}"; do [[ $option != -D* ]] || properties+=("$option"); done
  say "testing with -Dringtail.seed=$seed; what tests print goes to target/test-reports"
  { listed longest-first | grep -xF "$classes" || true; echo "$classes"; } \
    | "$java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "${properties[@]}" -cp "$(< target/pool/ringtail-test-pool.path)" \
      io.ringtail.pool.PoolMain target/pool target/test-reports "${properties[@]}" | tee "target/$1-tests.txt"
}

# Runs the formatter, Error Prone, NullAway, Javadoc and the tests of the source, and builds the example program. The
# suites then use the classes that this has compiled.
checks() {
  local status=0 formatting sources
  sources=$(fingerprint)
  # Bash has a command in the background ignore Ctrl-C, unless it sets the trap itself.
  (trap - INT; maven target/format.log -N -P format validate "${options[@]}" > target/format.txt) &
  formatting=$!
  compile -P checks verify || status=$?
  wait "$formatting" || { status=$?; cat target/format.txt; }
  ((status == 0)) || return "$status"
  listed source-tests | pool source
  echo "$sources" > target/pool/checked
}

# Whether any of these paths differs from the commit RINGTAIL_TESTED, which has passed. Also true if git cannot tell.
may_have_changed() {
  [[ -z ${RINGTAIL_TESTED:-} ]] || ! git diff --quiet "$RINGTAIL_TESTED" -- "$@" 2> /dev/null \
    || [[ -n $(git ls-files --others --exclude-standard -- "$@") ]]
}

# Prints the scenarios that are due, and "models" if those are: all whose code may have changed, and one in turn.
due() {
  local all commits
  if may_have_changed pom.xml protocol engine cluster server tests/{system,lists}; then listed scenario-tests; fi
  if may_have_changed cluster tests/spec; then echo models; fi
  mapfile -t all < <(listed scenario-tests; echo models)
  commits=$(git rev-list --count HEAD 2> /dev/null) || commits=0
  echo "${all[commits % ${#all[@]}]}"
}

# Has Spin check the models of the protocol.
models() {
  if command -v spin > /dev/null && command -v gcc > /dev/null; then
    nice -n 10 tests/spec/check
  else
    echo "skipped: tests/spec/check needs spin and gcc"
  fi
}

long_tests() {
  local status=0 modelling wanted
  conda_program RINGTAIL_REDIS_8_8 redis-server 8.8 redis-server
  conda_program RINGTAIL_VALKEY_9_1 valkey-server 9.1 valkey-server
  conda_program RINGTAIL_SEAWEEDFS seaweedfs 4.18 weed
  is_checked || checks
  wanted=$(listed long-tests | without scenario-tests | without source-tests; due)
  (trap - INT; if grep -qx models <<< "$wanted"; then models; else echo "not due"; fi > target/models.txt 2>&1) &
  modelling=$!
  grep -vx models <<< "$wanted" | pool long || status=$?
  wait "$modelling" || status=$?
  say "the models of the protocol"
  cat target/models.txt
  sed -n '/^FAILED /,$p' target/long-tests.txt
  return "$status"
}

tests() {
  local suite=quick seed
  case ${1:-} in --checks | --long | --scenarios | --quick) suite=${1#--}; shift ;; esac
  local options=("$@")
  need_maven
  cd "$home"
  mkdir -p target
  choose_seed
  [[ $suite == checks ]] || test_tools
  if [[ " $*" =~ ' '(-Dtest=|-pl|--projects|-rf|-DskipTests) ]]; then
    say "only Maven knows what these options choose, so it runs that part by itself, without the models"
    [[ $suite == checks ]] || maven target/test.log -P "$suite" test "-Dringtail.seed=$seed" "$@"
    [[ $suite != checks && $suite != long ]] || maven target/checks.log -P format,checks verify "$@"
    return
  fi
  case $suite in
    checks) checks ;;
    long) test_tools spin gcc; long_tests ;;
    scenarios) is_checked || compile process-test-classes; listed scenario-tests | pool scenario ;;
    quick) is_checked || compile process-test-classes; all_classes | without long-tests | pool quick ;;
  esac
}
