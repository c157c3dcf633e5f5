# ./ringtail package: makes what Ringtail is installed from. Sourced by the script ringtail, whose functions and variables
# this uses.
#
#   packages/ringtail-VERSION-linux-x86_64.tar.gz          unpack it and run bin/ringtail
#   packages/ringtail_VERSION_amd64.deb                    a service of Debian and Ubuntu
#   packages/ringtail-VERSION-linux-x86_64-image.tar       a container image
#
# On ARM64 the names have aarch64 and arm64. Packages are for the kind of machine that makes them, because their Java,
# its cache of classes and the image's C library come from that machine.
#
# All three hold the same program, which program.sh makes: packages/program. It needs no Java where it runs.

packages=$home/target/packages
packaging=$home/packaging

package_help() {
  cat << 'TEXT'
Makes what Ringtail is installed from, in target/packages. Needs no network once the project has been built.

  ./ringtail package            the archive, the Debian package and the container image
  ./ringtail package archive    an archive for any Linux: unpack it and run bin/ringtail
  ./ringtail package deb        a package for Debian and Ubuntu, with a systemd service
  ./ringtail package image      a container image, in the layout of the OCI
  ./ringtail package test       makes all three, and runs them and the manual's commands; most of that needs root
TEXT
}

package() {
  local want=${1:-all}
  case $want in
    -h | --help | help) package_help; return ;;
    all | archive | deb | image | test) ;;
    *) fail "'$want' is no package: archive, deb, image or test. See ./ringtail package --help" ;;
  esac
  name_processor "$(uname -sm)"

  # The time of all files, so that the same program gives the same archive.
  file_time=$(date -u -d "$(pom_value project.build.outputTimestamp)" +%s)
  version=$(pom_value version)
  name=ringtail-$version-linux-$kernel_arch
  program=$packages/program
  local part
  for part in train program archive deb image test test-image test-deb; do . "$packaging/$part.sh"; done

  # Its program for load is what the JVM learns from.
  build_if_needed bench
  use_image
  mkdir -p "$packages"
  make_program
  case $want in
    archive | deb | image) "make_$want" ;;
    *)
      make_archive
      if command -v dpkg-deb > /dev/null; then make_deb; else say "no Debian package: this machine has no dpkg-deb"; fi
      make_image
      ;;
  esac
  [[ $want != test ]] || test_packages
}

# Sets the names of the processor of the system $1: that of the kernel, of Debian and the OCI, of Java, and of Netty.
name_processor() {
  case $1 in
    'Linux x86_64') kernel_arch=x86_64 debian_arch=amd64 java_arch=amd64 netty_arch=x86_64 ;;
    'Linux aarch64') kernel_arch=aarch64 debian_arch=arm64 java_arch=aarch64 netty_arch=aarch_64 ;;
    *) fail "packages are made on Linux on x86-64 or ARM64, and this is $1" ;;
  esac
}

# The first value of that name in the parent's pom.xml: the project's own stand first.
pom_value() {
  sed -n "s:.*<$1>\(.*\)</$1>.*:\1:p" "$home/pom.xml" | head -n 1
}

# Says how large the file $1 is.
say_made() {
  say "made ${1#"$home"/}, $(($(stat -c %s "$1") / 1000000)) MB"
}
