# shellcheck shell=bash
# Runs the benchmarks that use test fixtures. Sourced; needs say.sh, packages.sh, node.sh, maven.sh, REPO, SCRIPTS and JAVA_HOME.

# bench_with_junit NAME CLASS OPTION...: runs a class tagged "bench" of the web application.
bench_with_junit() {
  local log=$REPO/.failover/logs/bench-$1.log status=0
  maven_is_possible
  find_node
  progress "Running the $1 benchmark" "$log" maven "${WITHOUT_CHECKS[@]}" -pl webapp -am -Dgroups=bench -DexcludedGroups= \
    -Dkeycloak.skip "-Dtest.limit=12 h" -Dtests.limit.seconds=0 -Dtests.again=0 -Dtest=none "-Dit.test=$2" \
    -D{surefire,failsafe}.failIfNoSpecifiedTests=false "${@:3}" verify || status=$?
  sed -n 's/^Result: //p' "$log"
  [ ! -e "$REPO/target/bench/$1.json" ] || cat "$REPO/target/bench/$1.json"
  [ "$status" = 0 ] || die "" "A target was missed, or the build failed. See $log"
}

bench_pages() {
  [[ $# = 0 || $* =~ ^--minutes\ [1-9][0-9]*$ ]] || die "Invalid options '$*'. Usage: ./failover bench pages [--minutes N]"
  need "The page benchmark" chromium chromium-browser google-chrome
  bench_with_junit pages PagesBenchIT "-Dpages.minutes=${2-10}" -Dbrowser.full=true
}

bench_migration() {
  [[ $# = 0 || $# = 2 && $1 == --patroni ]] || die "Unknown option '$1'. Usage: ./failover bench migration [--patroni PROGRAM]"
  . "$SCRIPTS/suites.sh"
  install_prerequisites migration
  bench_with_junit migration PatroniMigrationBenchIT ${2:+"-Dpatroni=$(readlink -f "$2")"}
}

bench_simulation() {
  local log=$REPO/.failover/logs/bench-simulation.log
  maven_is_possible
  progress "Building" "$log" maven "${WITHOUT_CHECKS[@]}" -pl modules/testing/simulation -am process-test-classes || explain_failure "$log"
  cd "$REPO/modules/testing/simulation" || exit
  "$JAVA_HOME/bin/java" -XX:+UseSerialGC -Djdk.virtualThreadScheduler.parallelism=1 \
    -cp "target/test-classes:target/classes:$(cat target/dependencies)" org.failoverdashboard.simulation.SimulationBench "$@"
}
