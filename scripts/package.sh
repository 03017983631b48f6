# shellcheck shell=bash
# Builds a release that runs without this checkout, a JDK, Maven or a network. Sourced; needs say.sh, maven.sh, REPO and
# JAVA_HOME.

readonly RELEASE=$REPO/target/release

# The JDK modules that the product, Liberty (lib/platform/java/*.options) and the libraries need.
readonly JAVA_MODULES=java.se,jdk.unsupported,jdk.crypto.ec,jdk.crypto.cryptoki,jdk.management,jdk.management.agent,\
jdk.attach,jdk.naming.dns,jdk.naming.rmi,jdk.security.auth,jdk.security.jgss,jdk.zipfs,jdk.net,jdk.jfr,jdk.charsets,\
jdk.localedata,jdk.xml.dom,jdk.httpserver

# release_version: prints the release number.
release_version() {
  sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' "$REPO/pom.xml"
}

# make_java DIRECTORY: builds a runtime with only these modules and the JDK's CA certificates.
make_java() {
  "$JAVA_HOME/bin/jlink" --add-modules "$JAVA_MODULES" --strip-java-debug-attributes --no-man-pages --no-header-files \
    --generate-cds-archive --output "$1"
  # jlink's CDS archives do not support the compact object headers of small-fleet.options (JEP 519).
  "$1/bin/java" -XX:+UseCompactObjectHeaders -Xshare:dump >/dev/null
  # In a Debian JDK this file is a symlink.
  cp -L "$JAVA_HOME/lib/security/cacerts" "$1/lib/security/cacerts"
}

# make_liberty DIRECTORY: minifies Liberty to the configured features, including those of optional includes.
make_liberty() {
  local work=$1.work
  mkdir -p "$work/usr/servers/failover" "$work/out"
  {
    echo '<server><featureManager>'
    grep -h '<feature>' "$REPO/server.xml" "$REPO"/liberty-config/*.xml
    echo '</featureManager></server>'
  } >"$work/usr/servers/failover/server.xml"
  WLP_USER_DIR=$work/usr WLP_OUTPUT_DIR=$work/out "$REPO/webapp/target/wlp/bin/server" \
    package failover --include=minify --archive="$work/liberty.zip"
  (cd "$work" && "$JAVA_HOME/bin/jar" xf liberty.zip)
  # Keep dev/: its API jars are also needed at run time.
  rm -rf "$work/wlp/usr" "$work/wlp/templates" "$work/wlp/clients"
  mv "$work/wlp" "$1"
  rm -rf "$work"
}

# make_manual DIRECTORY: copies the manual. Links to shipped files follow them, and other links to the sources become text.
make_manual() {
  local page up pattern
  cp -R "$REPO/README.md" "$REPO/docs" "$1"
  "$REPO/modules/failover/src/main/rejoin/assemble.sh" "$1/docs"
  cp "$REPO/modules/regions/src/main/sql/roles.sql" "$REPO"/{SECURITY,CHANGELOG}.md "$1/docs"
  sed -i -E 's#\[([^]]*)\]\(CONTRIBUTING\.md[^)]*\)#\1#g; s#]\(CHANGELOG#](docs/CHANGELOG#' "$1/README.md"
  sed -i 's#](docs/#](#g' "$1"/docs/{SECURITY,CHANGELOG}.md
  while read -r page; do
    up=$(sed -E 's#[^/]*$##; s#[^/]+/#../#g' <<<"$page")
    pattern=${up//./\\.}\\.\\./
    # shellcheck disable=SC2016 # the backticks are Markdown
    sed -i -E -z "s#\]\($pattern([^)]*/)?(roles\.sql|SECURITY\.md|CHANGELOG\.md)#]($up\2#g
      s#\]\(${pattern}modules/failover/src/main/rejoin\)#](${up}rejoin.sh)#g
      s#\[([^]]*)\]\(${pattern}[^)]*\.java\)#\1#g
      s#\[([^]]*)\]\($pattern([^)]*)\)#"'\1 (`\2` in the sources)#g' "$1/docs/$page"
  done < <(cd "$1/docs" && find . -name '*.md' -printf '%P\n')
}

# make_tree DIRECTORY: assembles the unpacked release.
make_tree() {
  local launcher=$REPO/modules/launcher
  rm -rf "$1"
  mkdir -p "$1/lib/launcher"
  cp -R "$launcher/src/main/release/." "$1"
  make_java "$1/lib/jre"
  make_liberty "$1/lib/wlp"
  cp -R "$REPO/webapp/target/usr" "$1/lib/usr"
  make_manual "$1"
  cp "$launcher"/target/launcher-*.jar "$launcher"/target/lib/*.jar "$1/lib/launcher"
  chmod -R u+w,go-w,a+rX "$1"
}

# needed_glibc TREE: prints the minimum glibc version of the bundled Java and PostgreSQL (2.27).
needed_glibc() {
  { echo GLIBC_2.27 && grep -rahoE 'GLIBC_2\.[0-9]+' "$1/lib/jre"; } | sed 's/.*_//' | sort -V | tail -n 1
}

# make_deb TREE VERSION: builds a Debian package with the standard Debian file locations.
make_deb() {
  local root=$1.deb home=$1.deb/usr/lib/failover-dashboard architecture
  architecture=$(dpkg --print-architecture)
  cp -R "$REPO/modules/launcher/src/main/deb" "$root"
  sed -i "s/@VERSION@/$2/; s/@ARCHITECTURE@/$architecture/; s/@GLIBC@/$(needed_glibc "$1")/" "$root/DEBIAN/control"
  mkdir -p "$root/usr/bin" "$root/usr/share/doc"
  cp -R "$1" "$home"
  mv "$home/docs" "$root/usr/share/doc/failover-dashboard"
  mv "$home/conf/failover.conf.example" "$root/usr/share/doc/failover-dashboard"
  rm -r "$home/conf" "$home/README.md"
  ln -s /etc/failover-dashboard "$home/conf"
  ln -s /var/lib/failover-dashboard "$home/data"
  ln -s ../lib/failover-dashboard/bin/failover "$root/usr/bin/failover"
  dpkg-deb --root-owner-group -Zgzip --build "$root" "$RELEASE/failover-dashboard_$2_$architecture.deb"
  rm -rf "$root"
}

# component TYPE NAME VERSION PURL [CPE]: prints a CycloneDX component, https://cyclonedx.org/docs/1.6/json/#components
component() {
  printf '{"type": "%s", "bom-ref": "%s", "name": "%s", "version": "%s", "purl": "%s"%s},\n' \
    "$1" "$4" "$2" "$3" "$4" "${5:+, \"cpe\": \"cpe:2.3:a:$5:$3:*:*:*:*:*:*:*\"}"
}

# other_components TREE: prints the components that Maven omits or lists under names that scanners do not know.
other_components() {
  local java liberty postgres redis name version
  java=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$1/lib/jre/release")
  liberty=$(sed -n 's/^com.ibm.websphere.productVersion=//p' "$1/lib/wlp/lib/versions/openliberty.properties")
  postgres=$(basename "$1"/lib/launcher/embedded-postgres-binaries-*.jar | sed 's/.*-\([0-9]*\.[0-9]*\).*/\1/')
  redis=$("$JAVA_HOME/bin/jar" tf "$1"/lib/launcher/embedded-redis-*.jar |
    sed -n 's/^redis-server-\([0-9.]*\)-linux.*/\1/p' | sort -u)
  component application openjdk "$java" "pkg:generic/openjdk@$java" oracle:openjdk
  component framework openliberty-runtime "$liberty" "pkg:maven/io.openliberty/openliberty-runtime@$liberty?type=zip"
  component application postgresql "$postgres" "pkg:generic/postgresql@$postgres" postgresql:postgresql
  component application redis "$redis" "pkg:generic/redis@$redis" redis:redis
  while read -r name version; do
    component library "$name" "$version" "pkg:npm/$name@$version"
  done <"$REPO/webapp/target/frontend/bundled"
}

# make_sbom TREE: writes the software bill of materials.
make_sbom() {
  other_components "$1" >"$1.components"
  rm -f "$REPO/target/bom.json"
  # -am also selects the test fixtures, which are not shipped.
  maven -Dmaven.test.skip -DexcludeArtifactId=fixtures -pl webapp,modules/launcher -am cyclonedx:makeAggregateBom
  sed "/^  \"components\" : \[/r $1.components" "$REPO/target/bom.json" >"$1.cdx.json"
  rm "$1.components"
}

# make_release: writes all artifacts to target/release.
make_release() {
  set -e
  local version tree
  version=$(release_version)
  tree=$RELEASE/failover-dashboard-$version
  rm -rf "$RELEASE"
  mkdir -p "$RELEASE"
  make_tree "$tree"
  tar -C "$RELEASE" --sort=name --owner=0 --group=0 --numeric-owner -czf "$tree.tar.gz" "${tree##*/}"
  if command -v dpkg-deb >/dev/null; then
    make_deb "$tree" "$version"
  else
    echo "Skipped the Debian package: dpkg-deb is not installed."
  fi
  make_sbom "$tree"
  rm -rf "$tree"
  (cd "$RELEASE" && sha256sum -- * >SHA256SUMS)
}

package() {
  [ "$(uname -s)" = Linux ] || die "Releases can only be built on Linux."
  local log=$REPO/.failover/logs/package.log status
  build_if_needed
  # Bash ignores set -e in a function called before || (Bash manual, "The Set Builtin").
  set +e
  progress "Packaging" "$log" make_release
  status=$?
  set -e
  [ "$status" = 0 ] || explain_failure "$log"
  (cd "$RELEASE" && ls -sh1 -- *)
}
