# Makes the program as it is installed, in $program. Sourced by package.sh.
#
#   bin/ringtail        the command
#   lib/*.jar           Ringtail and its libraries
#   lib/native/*.so     their native code
#   lib/ringtail.aot    the JVM's knowledge of their classes, which halves the time of a start
#   runtime             a Java of the modules that they need

make_program() {
  local jars made=$program/made-from id
  class_path
  IFS=: read -r -a jars <<< "$reply"
  jvm_flags
  id=$({
    stat -c '%n %Y %s' "${jars[@]}" "$java_home/release"
    cat "$packaging"/{launcher,jvm,program}.sh "$packaging/ringtail.conf" "$packaging"/monitoring/*
    printf '%s' "$reply"
  } | cksum)
  [[ ! -s $made || $(< "$made") != "$id" ]] || return 0
  say "making the program (a minute) ..."
  rm -rf "$program"
  mkdir -p "$program"/{bin,lib/native}
  local jar
  for jar in "${jars[@]}"; do slim_jar "$jar" "$program/lib/${jar##*/}"; done
  make_runtime "${jars[@]}"
  install -m 755 "$packaging/launcher.sh" "$program/bin/ringtail"
  install -m 644 "$packaging/jvm.sh" "$program/lib/jvm.sh"
  jvm_flags
  printf '%s\n' "$reply" > "$program/lib/jvm.flags"
  install -m 644 "$home/LICENSE" "$program/LICENSE"
  install -m 644 "$packaging/luaj.LICENSE" "$program/lib/luaj.LICENSE"
  install -D -m 644 -t "$program/lib/monitoring" "$packaging"/monitoring/*
  install -m 644 "$packaging/ringtail.conf" "$program/ringtail.conf"
  chmod -R u=rwX,go=rX "$program"
  # The JVM uses its cache of classes only with files of the time and size that they had when the cache was made.
  find "$program" -exec touch -h -d "@$file_time" {} +
  train_program
  touch -d "@$file_time" "$program/lib/ringtail.aot"
  printf '%s' "$id" > "$made"
}

# Makes the Java that the program runs on. It has the modules that the jars $@ refer to, and jcmd for operators.
make_runtime() {
  local modules
  # LuaJ refers to java.scripting for a part that Ringtail does not use.
  # A class of Chronicle that Ringtail does not use refers to java.desktop, which is larger than the others together.
  # Lucene refers to jdk.incubator.vector, which the launcher does not enable.
  modules=$("$java_home/bin/jdeps" --multi-release "$min_java" --ignore-missing-deps --list-deps "$@" \
    | sed -n 's:^ *\(\(java\|jdk\)\.[a-z.]*\).*:\1:p' \
    | grep -vx -e java.desktop -e java.scripting -e jdk.incubator.vector \
    | sort -u | paste -s -d ,)
  "$java_home/bin/jlink" --add-modules "$modules,jdk.jcmd" --output "$program/runtime" \
    --strip-java-debug-attributes --no-header-files --no-man-pages --compress zip-6
  # Debian's JDK puts 600 MB of symbols beside the JVM.
  find "$program/runtime" -name '*.debuginfo' -delete
}

# Copies the jar $1 to $2 without native code, of which a jar has some for each platform. This platform's goes to lib/native.
slim_jar() {
  local own
  case ${1##*/} in
    zstd-jni-*) own="linux/$java_arch/*.so" ;;
    lz4-java-*) own="net/jpountz/util/linux/$java_arch/*.so" ;;
    netty-*-linux-"$netty_arch".jar) own='META-INF/native/*.so' ;;
    # Netty has a jar for each processor.
    netty-*-linux-*.jar) return ;;
    *) cp "$1" "$2"; return ;;
  esac
  local content=$program/content
  mkdir "$content"
  (cd "$content" && "$java_home/bin/jar" --extract --file "$1")
  # Without quotes: the pattern is to be expanded.
  (cd "$content" && install -m 644 $own "$program/lib/native")
  find "$content" -type f -regex '.*\.\(so\|dll\|dylib\)' -delete
  mv "$content/META-INF/MANIFEST.MF" "$program/manifest"
  "$java_home/bin/jar" --create --file "$2" --manifest "$program/manifest" \
    --date "$(date -u -d "@$file_time" +%FT%TZ)" -C "$content" .
  rm -r "$content" "$program/manifest"
}

# Has the JVM of the program learn its classes, as the script ringtail has that of a checkout.
train_program() (
  java=$program/runtime/bin/java
  cache=$program/lib/ringtail.aot
  class_path() { class_path_of "$program/lib"; }
  export LD_LIBRARY_PATH=$program/lib/native
  train
  [[ -s $cache ]] || fail "the JVM made no cache of classes; $target/train.log says why"
)
