# shellcheck shell=bash
# Finds Maven and builds. Sourced; needs say.sh, node.sh, REPO and JAVA_HOME.

readonly BUILT=$REPO/webapp/target/built
# The format check, Error Prone and NullAway take most of a build's time. CI runs them.
readonly WITHOUT_CHECKS=(-Dspotless.check.skip -Derrorprone.skip)

# Whether an installed Maven is new enough: 3.10.
installed_maven_fits() {
  [[ $(mvn --version 2>/dev/null) =~ Apache\ Maven\ ([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 100 + BASH_REMATCH[2] >= 310))
}

wrapper_is_downloaded() {
  local version
  version=$(sed -n 's/.*\(apache-maven-[0-9.]*\)-bin.*/\1/p' "$REPO/.mvn/wrapper/maven-wrapper.properties")
  compgen -G "${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/$version/*/bin/mvn" >/dev/null
}

# Runs the Maven wrapper, or a suitable installed Maven if that avoids a download.
maven() {
  if ! wrapper_is_downloaded && installed_maven_fits; then
    (cd "$REPO" && exec mvn -B "$@")
    return
  fi
  (cd "$REPO" && exec ./mvnw -B "$@")
}

maven_is_possible() {
  wrapper_is_downloaded || installed_maven_fits || command -v unzip >/dev/null ||
    die "Cannot unpack Maven: unzip is missing. Run sudo apt-get install unzip, then try again."
}

# Whether a file that goes into the product changed after the last build.
build_is_needed() {
  [ -f "$BUILT" ] || return 0
  [ -d "$REPO/modules/launcher/target/lib" ] && [ -d "$REPO/modules/testing/bench/target/lib" ] || return 0
  [ -n "$(cd "$REPO" && find pom.xml server.xml liberty-config modules webapp db-migrations .mvn -type f \
    -newer "$BUILT" -not -path '*/target/*' -not -path '*/src/test/*' -not -path '*/bench/src/main/bash/*' | head -n 1)" ]
}

# Maven never deletes a file from the WAR or a library. A removed class, or both versions of a library, would stay on the class path.
remove_outdated_files() {
  local pom
  rm -rf "$REPO/webapp/target/failover/WEB-INF/classes"
  for pom in "$REPO"/{,*/,modules/*/,modules/testing/*/}pom.xml; do
    [ "$pom" -nt "$BUILT" ] || continue
    rm -rf "$REPO"/modules/{launcher,testing/bench}/target/{lib,*.jar} \
      "$REPO"/webapp/target/{failover/WEB-INF,usr/servers/failover}/lib
    return
  done
}

build_if_needed() {
  build_is_needed || return 0
  maven_is_possible
  find_node
  local text="Building" log=$REPO/.failover/logs/build.log started=$REPO/.failover/logs/build.started
  [ -d "$REPO/webapp/target/wlp" ] || text="Building; the first time downloads about 500 MB"
  mkdir -p "$REPO/.failover/logs"
  touch "$started"
  remove_outdated_files
  progress "$text" "$log" maven -T 2 -Dmaven.test.skip "${WITHOUT_CHECKS[@]}" -pl webapp,modules/testing/bench -am package ||
    explain_failure "$log"
  # Liberty's files are not world-readable. Let every user with access to the checkout run the build.
  chmod -R a+rX "$REPO/webapp/target" "$REPO"/modules/{launcher,testing/bench}/target
  # Files changed while the build ran are newer than this.
  touch -r "$started" "$BUILT"
}
