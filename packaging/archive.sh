# Makes the archive, whose name goes to $archive. Sourced by package.sh.

# Writes the files in directory $1 to standard output as an archive that depends on nothing but their content.
# More options go to tar.
reproducible_tar() {
  tar -C "$1" --create --sort=name --mtime="@$file_time" --owner=0 --group=0 --numeric-owner --format=gnu "${@:2}"
}

# Copies the manual into directory $1, with the files that its pages link to. A link into the program's source becomes
# text that names the file.
copy_manual() {
  mkdir -p "$1"/{packaging,tests}
  cp -RL "$home"/{README.md,CHANGELOG.md,LICENSE,docs} "$1/"
  cp -RL "$home/tests/spec" "$1/tests/"
  tar -C "$home" --create --exclude={target,node_modules,__pycache__,'.*'} examples | tar -C "$1" --extract
  find "$1" -name '*.md' -exec sed -Ezi \
    's:\[([^][]*)\]\((\.\./)*(CONTRIBUTING\.md|[a-z/-]+/src/[^)#]*)[^)]*\):\1 (`\3` in the source):g' {} +
  cp -RL "$packaging"/{chart,compose.yaml,haproxy.cfg,monitoring} "$1/packaging/"
  chmod -R u=rwX,go=rX "$1"
}

make_archive() {
  local manual=$packages/manual
  archive=$packages/$name.tar.gz
  rm -rf "$manual"
  copy_manual "$manual"
  reproducible_tar "$program" --exclude=./made-from --transform="s:^\.:$name:S" . \
    -C "$manual" ./CHANGELOG.md ./README.md ./docs ./examples ./packaging ./tests | gzip -n > "$archive"
  rm -rf "$manual"
  say_made "$archive"
}
