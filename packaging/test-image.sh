# Runs the container image as an engine does: its layers are unpacked over each other, and its command is the first
# process among its own, in a network of its own, on a read-only file system. Needs root. Sourced by test.sh.

# Runs in namespaces of its own, with the image's files, a volume, the image's user and its command.
run_in_image='
  root=$1 volume=$2 user=$3
  ip link set lo up
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  mount --bind -o ro /dev "$root/dev"
  mount --bind "$volume" "$root/data"
  mount -o remount,ro,bind "$root"
  exec env -i PATH=/usr/bin:/usr/sbin chroot --userspec="$user" "$root" "${@:4}"
'

test_image() {
  local root=$work/image volume=$work/volume layout=$work/layout blob layer config user words container server status=0
  mkdir "$root" "$layout" "$volume"
  tar -xf "$oci_image" -C "$layout"
  for blob in "$layout"/blobs/sha256/*; do
    expect "the digest of $blob" "$(sha256sum < "$blob")" "${blob##*/} *"
  done
  for layer in $(json_words Layers "$layout/manifest.json"); do tar -xzf "$layout/$layer" -C "$root"; done
  config=$layout/$(json_words Config "$layout/manifest.json")
  user=$(json_words User "$config")
  # The image has settings of its own, and these come on top.
  mapfile -t words < <(json_words Entrypoint "$config")
  words+=(--timeout 77 --data-dir /data/größe)
  # A new volume gets the owner of the directory in the image.
  chown --reference="$root/data" "$volume"
  # Where a container sees its limit of memory, in version 1 of control groups and in version 2.
  mkdir -p "$root/sys/fs/cgroup/memory"
  tee "$root"/sys/fs/cgroup/{memory.max,memory/memory.limit_in_bytes} <<< $((800 << 20)) > /dev/null

  unshare --mount --pid --fork --net --kill-child \
    bash -euc "$run_in_image" image "$root" "$volume" "$user" "${words[@]}" > "$work/log" 2>&1 &
  container=$!
  server=$(first_child "$container")
  within "$server" await_pong 6379 "$EPOCHREALTIME" > /dev/null \
    || { cat "$work/log" >&2; fail "the image's server does not answer"; }
  expect 'SET' "$(within "$server" ask 6379 SET key value)" '+OK*'
  expect 'an option' "$(within "$server" ask 6379 CONFIG GET timeout)" '*77*'
  expect 'the user of the data' "$(stat -c %u "$volume/größe/LOCK")" "${user%:*}"
  expect 'memory-limit' "$(within "$server" ask 6379 CONFIG GET memory-limit)" "*$((200 << 20))*"
  kill "$server"
  wait "$container" || status=$?
  expect 'the exit code after SIGTERM' "$status" 0
  expect 'the last words' "$(tail -n 1 "$work/log")" 'Stopped; everything is on disk.'
  say "the container image works"
}

# Prints the words of a value in a document that image.sh has written, each in a line.
json_words() {
  tr -d '\n' < "$2" | grep -oE "\"$1\":(\"[^\"]*\"|\[[^]]*\])" | sed 's/^[^:]*://' | grep -oE '[^][",]+'
}
