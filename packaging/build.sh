# Builds Ringtail with Maven and reports the progress. Sourced by the script ringtail when there is something to build; uses the functions and variables of that script.

. "$home/packaging/train.sh"

# Builds the part $1: the server; the server and the benchmarks (bench); or every module (all).
build() {
  local options=(-P run -pl server/cli -am) started=$SECONDS stamp=$target/building
  case $1 in
    bench) options=(-P run -pl bench -am) ;;
    all) options=() ;;
  esac
  need_maven
  [[ -x $java_home/bin/javac ]] || fail "needs a JDK to build: $java_home has no compiler (on Debian a JDK is openjdk-$min_java-jdk-headless, a JRE is not enough)."
  mkdir -p "$target" 2> /dev/null && [[ -w $home ]] && { : > "$stamp"; } 2> /dev/null \
    || fail "has to build, and $(id -un) may not write to $home: have its owner run './ringtail build', or copy it."
  [[ $1 == all ]] && say "building everything ..." || say "building; the first time Maven downloads about 60 MB for that ..."
  # Maven ends before the JVM's second compiler pays. Maven runs in the JDK found above, because it compiles with the JDK that it runs in.
  (cd "$home" && JAVA_HOME=$java_home MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" \
    mvn -B -DskipTests "${options[@]}" package 2>&1 < /dev/null) | tell_progress "$target/build.log" \
    || fail "$(why_build_failed "$target/build.log")"
  use_image
  say "built in $((SECONDS - started)) s"
  if [[ $1 == server ]]; then
    [[ -s $cache ]] || { say "the JVM learns the classes, so that later starts are faster ..."; learn_classes; }
  elif [[ ! -e ${image:-$target}/trained ]]; then
    say "the JVM learns the classes of a cluster under load, so that servers start faster; this takes a minute or two ..."
    train
    touch "${image:-$target}/trained"
  fi
  # The time at which the build began: sources that changed during the build are newer.
  touch -r "$stamp" "$target/built"
  [[ $1 == server ]] || touch -r "$stamp" "$home/bench/target/built"
  rm -f "$stamp"
}

# Copies the output of Maven to the file $1 and reports the progress: on a terminal in one line that changes, elsewhere in a new line every ten seconds.
tell_progress() {
  local line files=0 started=$SECONDS said=$SECONDS module='' text
  while IFS= read -r line; do
    printf '%s\n' "$line"
    if [[ $line == *' Downloaded from '* ]]; then
      files=$((files + 1))
    elif [[ $line =~ 'Building Ringtail '([a-z]+).*'['([0-9]+)/([0-9]+)']' ]]; then
      module="; building ${BASH_REMATCH[1]}, part ${BASH_REMATCH[2]} of ${BASH_REMATCH[3]}"
    else
      continue
    fi
    text="$((SECONDS - started)) s; files downloaded: $files$module"
    if [[ -t 2 ]]; then
      printf '\r\033[Kringtail: %s' "$text" >&2
    elif ((SECONDS - said >= 10)); then
      say "$text"
      said=$SECONDS
    fi
  done > "$1"
  [[ ! -t 2 ]] || printf '\r\033[K' >&2
}

# Prints why the build failed whose output is in the file $1: the reason if it is a full disk or a missing network, otherwise the errors.
why_build_failed() {
  if grep -q 'No space left on device' "$1"; then
    echo "the disk is full: Maven could not write (see $1)"
  elif grep -q -e 'Could not transfer' -e 'Unknown host' -e 'offline mode' "$1"; then
    echo "Maven could not download what the build needs. Is there a network? Proxies and mirrors are named in ~/.m2/settings.xml. Maven said:"
    grep -m 1 -o -e 'Could not transfer.*' -e 'Unknown host.*' -e 'Cannot access.*offline mode.*' "$1" | cut -c 1-400
  else
    echo "the build failed; all of its output is in $1"
    grep -e '^\[ERROR\]' "$1" | head -n 20
  fi
}
