# How a JVM is started that runs Ringtail: the part that the launcher of a checkout, ringtail, shares with the launcher of an installed archive. For bash, to be sourced.
#
# The launcher provides
#   $java         the program java
#   $cache        the file with the JVM's knowledge of Ringtail's classes; such a file need not exist
#   jvm_flags     a function that finds the options which every such JVM needs
#   class_path    a function that finds the class path
# and then calls run with the words of the command line.
#
# A function here that finds something sets reply to it. It does not print, because a subshell for each answer would take
# longer than everything else that happens before the JVM starts.

# Numbers and names are for machines here: no decimal commas in these scripts, no digits of other scripts in Java, and names of files in UTF-8 whatever the terminal speaks.
{ export LC_ALL=C.UTF-8; } 2> /dev/null

# Options that the training run and every later one must share, or the cache of classes does not fit.
shared_flags=(-XX:+UseSerialGC)
# The cache holds no machine code. The JVM would run such code on any processor, also on one that lacks its instructions.
shared_flags+=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching)
# Many survivors move to the old generation soon. Else each collection copies megabytes of a script's tables again.
shared_flags+=(-XX:TargetSurvivorRatio=10)
# A full collection gives memory back at once, and not over the next four.
shared_flags+=(-XX:-ShrinkHeapInSteps)
# Else the classes that the first minutes load cause a full collection, which stops all clients for 60 ms.
shared_flags+=(-XX:MetaspaceSize=128m)
# The optimizing compiler inlines less than by default. The code is about as fast, and is ready much sooner.
shared_flags+=(-XX:InlineSmallCode=1000 -XX:FreqInlineSize=150 -XX:LoopOptsCount=5)
# So few rounds of loop optimization give vector instructions only to a loop that is compiled alone. Distances of vectors take several times as long without them.
shared_flags+=(-XX:CompileCommand=quiet -XX:CompileCommand=dontinline,io.ringtail.search.vector.DistanceKernel::{addProducts,addSquaredDifferences})
# The cache holds no profiles. Code that is compiled for every branch of the training run stays slower than code for the branches that the clients take.
shared_flags+=(-XX:-AOTRecordTraining -XX:-AOTReplayTraining)
# Smaller objects leave more of the processor's caches to the data.
shared_flags+=(-XX:+UseCompactObjectHeaders)
# The C library keeps what the compilers have freed, until it is asked for it. The JVM can ask only glibc, and would warn elsewhere.
[[ $OSTYPE != linux-gnu* ]] || shared_flags+=(-XX:TrimNativeHeapInterval=5000)
# Memory that has not been touched before costs a page fault for every 4 KiB, and a collection meets a lot of it at once. The JVM would warn where there are no huge pages to have.
huge_pages=/sys/kernel/mm/transparent_hugepage/enabled
# Whether the directory $1 offers huge pages of 2 MiB. Some kernels for ARM64 have pages of 32 or 512 MiB, too large for this heap. Old kernels do not tell the size.
has_huge_pages() {
  local mode bytes=2097152
  [[ -r $1/enabled ]] && read -r mode < "$1/enabled" || return 1
  [[ ! -r $1/hpage_pmd_size ]] || read -r bytes < "$1/hpage_pmd_size"
  [[ $mode == *\[[ma]* && $bytes == 2097152 ]]
}
if has_huge_pages "${huge_pages%/*}"; then shared_flags+=(-XX:+UseTransparentHugePages); fi

# Finds the class path of the jars in directory $1. The server's own comes first, so that the cache of its classes also fits a program with more jars.
class_path_of() {
  local jar
  for reply in "$1"/ringtail-server-*.jar; do :; done
  for jar in "$1"/*.jar; do
    [[ $jar == */ringtail-server-* || $jar == */ringtail-bench-* ]] || reply+=:$jar
  done
}

# Finds how many bytes of memory there are to have: the machine's, or fewer if a control group that this process is in, or one around it, has a limit. $1 is what comes before /proc and /sys.
available_memory() {
  local root=${1:-} least=4294967296 name value hierarchy controllers path mount file limit
  while read -r name value _; do
    [[ $name != MemTotal: ]] || least=$((value * 1024))
  done 2> /dev/null < "$root/proc/meminfo" || true
  while IFS=: read -r hierarchy controllers path; do
    if [[ $hierarchy == 0 ]]; then
      mount=$root/sys/fs/cgroup file=memory.max
    elif [[ ,$controllers, == *,memory,* ]]; then
      mount=$root/sys/fs/cgroup/memory file=memory.limit_in_bytes
    else
      continue
    fi
    # A container may see the path that its host knows, and its own group where the host has the root.
    [[ $path != *..* ]] || path=/
    path=${path%/}
    while :; do
      limit=max
      [[ ! -r $mount$path/$file ]] || read -r limit < "$mount$path/$file" || true
      # Of more digits is what version 1 has for no limit.
      if [[ $limit =~ ^[0-9]{1,18}$ ]] && ((limit < least)); then least=$limit; fi
      [[ -n $path ]] || break
      path=${path%/*}
    done
  done 2> /dev/null < "$root/proc/self/cgroup" || true
  reply=$least
}

# Finds the bytes that a size such as 2gb means; nothing for what is none.
bytes() {
  local text=${1,,} number unit
  number=${text%%[a-z]*}
  unit=${text#"$number"}
  reply=''
  [[ $number =~ ^[0-9]{1,15}$ ]] || return 0
  case $unit in
    '' | b) reply=$((10#$number)) ;;
    k) reply=$((10#$number * 1000)) ;;
    kb) reply=$((10#$number << 10)) ;;
    m) reply=$((10#$number * 1000000)) ;;
    mb) reply=$((10#$number << 20)) ;;
    g) reply=$((10#$number * 1000000000)) ;;
    gb) reply=$((10#$number << 30)) ;;
  esac
}

# The lines of a configuration that may have a say in memory-limit.
about_memory='^[^#]*(memory-limit|maxmemory([^-]|$)|include)'

# Finds the memory-limit that the words of a command line come to, in bytes; nothing when they do not speak of it.
# Only a regular file with at most one plain line about it is read here. All else is read by the program itself, which costs a moment: it alone knows what a file means.
given_memory_limit() {
  local word previous='' files=() option='' ask='' lines=''
  [[ ${1:-} != server || ${2:---} == --* ]] || files=("$2")
  for word in "$@"; do
    case $previous in
      --memory-limit) option=$word ;;
      --config) files+=("$word") ;;
    esac
    previous=${word,,}
    case $previous in
      --memory-limit=*) option=${word#*=} ;;
      --config=*) files+=("${word#*=}") ;;
      - | --maxmemory | --maxmemory[=\ ]* | --include | --include[=\ ]* | '--config '* | '--memory-limit '*) ask=1 ;;
    esac
  done
  reply=''
  if [[ -n $option ]]; then
    bytes "$option"
  elif [[ ${1:-} == server ]]; then
    if ((${#files[@]} == 1)) && [[ -f ${files[0]} && -r ${files[0]} ]]; then
      lines=$(grep -iaE "$about_memory" -- "${files[0]}") || true
    elif ((${#files[@]} > 0)); then
      ask=1
    fi
    if [[ -z $ask && $lines =~ ^[[:blank:]]*memory-limit[[:blank:]]+([0-9]+[a-zA-Z]*)[[:blank:]]*$ ]]; then
      bytes "${BASH_REMATCH[1]}"
    elif [[ -n $ask || -n $lines ]]; then
      ask_memory_limit "${@:2}"
    fi
  fi
}

# Has the program read the settings, and ends the launcher if they are wrong. A pipe can be read only once, so this sets handover to what pipes have given.
ask_memory_limit() {
  local answer
  class_path
  answer=$("$java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m -cp "$reply" io.ringtail.server.cli.MemoryQuestion "$@") \
    || { [[ -z $answer ]] || printf '%s\n' "$answer" >&2; exit 1; }
  # The JVM may print warnings of its own around the answer.
  [[ $answer =~ (^|$'\n')answer\ ([0-9]*)\ ([^$'\n']*) ]] || { echo 'ringtail: the settings could not be read' >&2; exit 1; }
  reply=${BASH_REMATCH[2]}
  handover=${BASH_REMATCH[3]}
}

# Heap: a quarter of memory-limit for cached collections, a quarter for requests and replies, and a constant. Memtables and the block cache are off the heap.
# Where nobody has set the limit, it is a quarter of the memory there is, and the server is told, so that it does not find another answer.
heap_flags() {
  local limit megabytes told=''
  given_memory_limit "$@"
  limit=$reply
  if [[ -z $limit ]]; then
    available_memory
    limit=$((reply / 4 >> 20 << 20))
    ((limit >= 64 << 20)) || limit=$((64 << 20))
    told="-Dringtail.memory-limit=$limit "
  fi
  megabytes=$((limit >> 20))
  reply="$told-Xms96m -Xmn48m -XX:SurvivorRatio=4 -Xmx$((megabytes / 2 + 192))m -XX:MaxDirectMemorySize=$((megabytes + 256))m"
}

# Adds to the caller's flags what a JVM needs to use the cache of classes, if there is one.
use_cache() {
  [[ ! -s $cache ]] || flags+=("-XX:AOTCache=$cache" -Xlog:aot=off -Xlog:cds=off)
}

# Finds the options $1 followed by RINGTAIL_JAVA_OPTS. If those name another collector, the Serial collector and its tuning are left out: the JVM refuses two collectors,
# and a fixed young generation would keep the others from meeting their goals for pauses.
with_given_options() {
  local given=${RINGTAIL_JAVA_OPTS:-} usual option
  reply="$1 $given"
  [[ $given =~ -XX:\+Use[A-Za-z0-9]+GC([[:space:]]|$) && $given != *-XX:+UseSerialGC* ]] || return 0
  read -r -a usual <<< "$1"
  reply=''
  for option in "${usual[@]}"; do
    # ZGC's heap is shared memory, for which huge pages have a switch of their own.
    [[ $option != -XX:+UseTransparentHugePages || $given != *UseZGC* ]] || grep -qs '\[[aw]' "${huge_pages%/*}/shmem_enabled" || continue
    [[ $option == -XX:+UseSerialGC || $option == -Xmn* || $option == -XX:*SurvivorRatio=* ]] || reply+="$option "
  done
  reply+=$given
}

# Replaces this shell by a JVM that runs the command line of Ringtail with these words.
run() {
  local flags=() handover='' options
  jvm_flags
  options=$reply
  heap_flags "$@"
  options+=" $reply ${shared_flags[*]}"
  with_given_options "$options"
  read -r -a flags <<< "$reply"
  [[ -z $handover ]] || flags+=(-Dringtail.handover=true)
  use_cache
  class_path
  local command=("$java" "${flags[@]}" -cp "$reply" io.ringtail.server.cli.Main "$@")
  if [[ -n $handover ]]; then exec "${command[@]}" <<< "$handover"; fi
  exec "${command[@]}"
}
