# Makes the package for Debian and Ubuntu, whose name goes to $deb. Sourced by package.sh.
# DEBFULLNAME and DEBEMAIL name who maintains it, as they do for Debian's own tools.

make_deb() {
  # What follows a ~ comes before the release.
  local deb_version=${version/-SNAPSHOT/~snapshot} root=$packages/deb
  deb=$packages/ringtail_${deb_version}_$debian_arch.deb
  rm -rf "$root"
  mkdir -p "$root"/{DEBIAN,etc/{logrotate.d,ringtail},usr/{bin,lib/ringtail,lib/systemd/system,share/doc/ringtail}}
  # Links instead of copies: the program is large.
  cp -al "$program"/{bin,lib,runtime} "$root/usr/lib/ringtail/"
  ln -s ../lib/ringtail/bin/ringtail "$root/usr/bin/ringtail"
  install -m 644 "$packaging/debian/ringtail.service" "$root/usr/lib/systemd/system/"
  install -m 644 "$packaging/debian/copyright" "$root/usr/share/doc/ringtail/"
  copy_manual "$root/usr/share/doc/ringtail"
  chmod 750 "$root/etc/ringtail"
  installed_conf /var/lib/ringtail > "$root/etc/ringtail/ringtail.conf"
  chmod 640 "$root/etc/ringtail/ringtail.conf"
  install -m 644 "$packaging/debian/ringtail.logrotate" "$root/etc/logrotate.d/ringtail"
  printf '%s\n' /etc/ringtail/ringtail.conf /etc/logrotate.d/ringtail > "$root/DEBIAN/conffiles"
  install -m 755 "$packaging"/debian/{postinst,prerm,postrm} "$root/DEBIAN/"
  (cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum) > "$root/DEBIAN/md5sums"
  cat > "$root/DEBIAN/control" << TEXT
Package: ringtail
Version: $deb_version
Architecture: $debian_arch
Maintainer: ${DEBFULLNAME:-Ringtail} <${DEBEMAIL:-ringtail@localhost}>
Installed-Size: $(du -sk --apparent-size "$root/usr" | cut -f 1)
Depends: adduser, libc6 (>= 2.17)
Suggests: logrotate, redis-tools
Section: database
Priority: optional
Description: key-value store that Redis clients can use
 Ringtail speaks the Redis protocol, keeps its data on disk and replicates
 them among nodes, none of which is special.
 .
 The package brings a service, ringtail, and a Java of its own.
TEXT
  SOURCE_DATE_EPOCH=$file_time dpkg-deb --root-owner-group -Zxz --build "$root" "$deb" > /dev/null
  rm -rf "$root"
  say_made "$deb"
}

# Prints the sample configuration with $1 as the place of the data.
installed_conf() {
  sed "s:^data-dir .*:data-dir $1:" "$packaging/ringtail.conf"
}
