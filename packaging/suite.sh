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
    "${priority[@]}" mvn -B "${@:2}" 2>&1 < /dev/null | summarize "$1"
}

# Runs the formatter, Error Prone, NullAway and Javadoc, and builds the example program with the jars that this makes.
checks() {
  maven target/checks.log -P format,checks verify "$@"
}

# Runs the tests of the profile $1. Ends with what the servers of a class that failed have printed last: the machine may be gone when somebody asks.
suite() {
  local log=target/test.log status=0 class output
  # A test that hangs fails its module. The longest module takes under ten minutes on an idle machine.
  local module_seconds_max=3600
  say "all that Maven says goes to $log, and what tests print to */target/surefire-reports"
  # Two modules at a time, because compilers and some modules' tests use one core only. Maven takes the first -T, so the
  # caller's wins.
  maven "$log" -P "$1,alone" test -Dsurefire.timeout=$module_seconds_max "${@:2}" -T 2 || status=$?
  while read -r class; do
    for output in */target/surefire-reports/"$class"-output.txt; do
      [[ ! -s $output ]] || { printf '\n%s ends with:\n' "$output" && tail -n 60 "$output"; }
    done
  done < <(sed -n 's/^\[ERROR\] Tests run: .* <<< .* -- in //p' "$log")
  return "$status"
}

# Has Spin check the models of the protocol.
models() {
  if command -v spin > /dev/null && command -v gcc > /dev/null; then
    nice -n 10 tests/spec/check
  else
    echo "skipped: tests/spec/check needs spin and gcc"
  fi
}

# Runs the long tests, and the checks and the models in the time that those spend waiting. The example program comes afterwards,
# because it runs a cluster, which does not answer in time with what the tests leave of the processors.
long_tests() {
  local status=0 checking modelling
  conda_program RINGTAIL_REDIS_8_8 redis-server 8.8 redis-server
  conda_program RINGTAIL_VALKEY_9_1 valkey-server 9.1 valkey-server
  conda_program RINGTAIL_SEAWEEDFS seaweedfs 4.18 weed
  # Bash has a command in the background ignore Ctrl-C, unless it sets the trap itself.
  (trap - INT; priority=(nice -n 10); checks -DskipTests > target/checks.txt) &
  checking=$!
  (trap - INT; models > target/models.txt 2>&1) &
  modelling=$!
  suite long "$@" || status=$?
  wait "$checking" || status=$?
  say "the checks of the source; all that Maven has said of them is in target/checks.log"
  cat target/checks.txt
  wait "$modelling" || status=$?
  say "the models of the protocol"
  cat target/models.txt
  maven target/example.log -P checks -pl embed/junit -am verify -Dmaven.main.skip -Dmaven.javadoc.skip || status=$?
  return "$status"
}

tests() {
  local priority=()
  need_maven
  cd "$home"
  mkdir -p target
  case ${1:-} in
    --checks) checks "${@:2}" ;;
    --long) test_tools spin gcc; long_tests "${@:2}" ;;
    --scenarios) test_tools; suite scenarios "${@:2}" ;;
    --quick) test_tools; suite quick "${@:2}" ;;
    *) test_tools; suite quick "$@" ;;
  esac
}
