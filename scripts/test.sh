# shellcheck shell=bash
# Runs the tests. Sourced; needs say.sh, packages.sh, node.sh, maven.sh, package.sh, lint.sh, suites.sh, summary.sh, REPO and
# JAVA_HOME.

readonly TEST_LOGS=$REPO/.failover/logs
# Reports that are newer than this file belong to the current run.
readonly TESTS_STARTED=$TEST_LOGS/test.started

# Runs mutation tests on the failover core. PIT runs the core's tests itself, so Surefire is skipped.
run_mutations() {
  local log=$REPO/.failover/logs/mutation.log status=0
  maven_is_possible
  mkdir -p "$REPO/.failover/logs"
  progress "Running mutation tests" "$log" \
    maven -Pmutation -Dmaven.test.skip.exec -pl modules/failover-core -am test || status=$?
  if ! grep -E '^>> (Generated|Mutations|Ran)' "$log" && [ "$status" = 0 ]; then
    die "" "The build succeeded, but PIT tested no mutants." "See $log"
  fi
  [ "$status" = 0 ] || die "" "The mutation score is too low, or the build failed. See $log" \
    "and the report in $REPO/modules/failover-core/target/pit-reports/index.html"
}

# Prints a directory for the data of test servers: in memory if that has 6 GB free and can hold programs.
test_tmpdir() {
  if grep ' /dev/shm ' /proc/mounts 2>/dev/null | tail -n 1 | grep -qv noexec &&
    [ "$(df -Pk /dev/shm | awk 'NR == 2 { print $4 }')" -gt 6000000 ]; then
    echo /dev/shm
  else
    echo "${TMPDIR:-/tmp}"
  fi
}

# step NAME TEXT COMMAND...: runs one step with its own log. After a failure, prints the first errors, because a crashed JVM
# leaves no report for the summary.
step() {
  local log=$TEST_LOGS/test-$1.log
  progress "$2" "$log" "${@:3}" && return
  grep -m 10 '^\[ERROR\] [^ ]' "$log" | cut -c 1-300 >&2
  echo "See $log" >&2
  return 1
}

# build_tests OPTION...: builds the product and its tests.
build_tests() {
  local log=$TEST_LOGS/test-build.log
  touch "$TEST_LOGS/build.started"
  remove_outdated_files
  progress "Building" "$log" maven -T 2 -DskipTests -Dkeycloak.skip "$@" pre-integration-test || explain_failure "$log"
  [[ " $* " = *" -pl "* ]] || touch -r "$TEST_LOGS/build.started" "$BUILT"
}

# Builds with the format check, Error Prone and NullAway. Maven does not recompile when only compiler options change, so
# classes that another build wrote must be deleted first.
build_with_checks() {
  local classes checked=$REPO/target/checked
  for classes in "$REPO"/{webapp,db-migrations,modules/*,modules/testing/*}/target/{,test-}classes; do
    [ -d "$classes" ] || continue
    [[ -e $checked && -z $(find "$classes" -name '*.class' -newer "$checked" -print -quit) ]] || rm -r "$classes"
  done
  rm -f "$BUILT"
  build_tests
  mkdir -p "$REPO/target"
  touch "$checked"
}

# Runs Maven goals on the last build, and writes only reports. Maven needs the phase "compile" to find the modules' classes.
maven_on_build() {
  maven -Dmaven.main.skip -Dmaven.resources.skip "${WITHOUT_CHECKS[@]}" -Denforcer.skip -ntp "-Dtest.tmpdir=$(test_tmpdir)" \
    -D{surefire,failsafe}.failIfNoSpecifiedTests=false --fail-at-end compile "$@"
}

# unit_tests PATTERN OPTION...
unit_tests() {
  maven_on_build surefire:test "-Dtest=$1" "${@:2}"
}

# integration_tests PATTERN OPTION...: all modules run before the verdict. Each writes its own result file, which is new for each call.
integration_tests() {
  local results status=0
  results=$(mktemp -d)
  maven_on_build failsafe:integration-test "-Dit.test=$1" "-Dtest.results=$results" "${@:2}" &&
    maven --fail-at-end failsafe:verify "-Dtest.results=$results" || status=$?
  rm -r "$results"
  return "$status"
}

# side_by_side FUNCTION PATTERN OTHER_PATTERN OPTION...: runs two sets of tests at once, one for each core. Either may be empty.
side_by_side() {
  local first status=0
  # Surefire deletes its temporary directory at the end, so two runs in one module must not share it.
  { [ -z "$2" ] || "$1" "$2" -DtempDir=surefire-first "${@:4}"; } &
  first=$!
  [ -z "$3" ] || "$1" "$3" "${@:4}" || status=$?
  wait "$first" && return "$status"
}

# Reads paths of source files, and prints their class names as a Surefire pattern.
class_pattern() {
  sed 's|.*/||; s|\.java$||' | paste -sd, -
}

# all_unit_tests [TAG]: runs the unit tests that are in no suite and do not have the tag.
all_unit_tests() {
  step logic "Running the unit tests" side_by_side unit_tests '**/simulation/**/*Test,**/core/**/*Test' \
    '*Test,!**/simulation/**,!**/core/**' "-DexcludedGroups=${1:+$1,}bench,$(suite_names | grep -vx core | paste -sd, -)"
}

# stage_sources SUITE STAGE: prints the source files of the suite's tests in the stage.
stage_sources() {
  case $2 in
    logic) suite_sources "$1" Test ;;
    functional) comm -23 <(suite_sources "$1" IT) <(suite_sources fault IT) ;;
    faults) comm -12 <(suite_sources "$1" IT) <(suite_sources fault IT) ;;
  esac
}

# run_stage SUITE STAGE
run_stage() {
  local sources first options=("-Dgroups=$1" -DexcludedGroups=bench) command
  if [ "$1 $2" = "core logic" ]; then
    all_unit_tests
    return
  fi
  [ "$1" = core ] || options[1]+=,core
  sources=$(stage_sources "$1" "$2")
  [ -n "$sources" ] || return 0
  case $2 in
    logic) command=(unit_tests "$(class_pattern <<<"$sources")") ;;
    faults) command=(integration_tests "$(class_pattern <<<"$sources")") ;;
    functional)
      # The web tests stay in one JVM, because they share a Liberty server.
      first=$(grep ^webapp/ <<<"$sources" || awk 'NR % 2' <<<"$sources")
      command=(side_by_side integration_tests "$(class_pattern <<<"$first")" "$(grep -vxF "$first" <<<"$sources" | class_pattern)")
      ;;
  esac
  step "$1-$2" "Running $1: $2" "${command[@]}" "${options[@]}" && require_reports "$(class_pattern <<<"$sources")"
}

# require_reports CLASS,...: Maven succeeds if a pattern or tag matches nothing, so check that each class ran.
require_reports() {
  local class reports
  reports=$(test_reports "$TESTS_STARTED" | tr '\0' '\n')
  for class in ${1//,/ }; do
    [[ $reports != *."$class"[.$]* ]] || continue
    echo "No test of $class ran. Check its tags, and the method name if you gave one." >&2
    return 1
  done
}

# run_suite SUITE STAGES: continues after a failed stage.
run_suite() {
  local stage status=0
  [ "$2" = logic ] || install_prerequisites "$1"
  touch "$TESTS_STARTED"
  for stage in $2; do
    run_stage "$1" "$stage" || status=1
  done
  summary "$TESTS_STARTED"
  return "$status"
}

# run_suites SUITES STAGES: continues after a failed suite, and ends with one line for each.
run_suites() {
  local suite start status results=""
  for suite in $1; do
    start=$SECONDS
    # The subshell contains the exit for a missing prerequisite. Bash would ignore its set -e before ||.
    set +e
    (
      set -e
      run_suite "$suite" "$2"
    )
    status=$?
    set -e
    [ "$status" != 130 ] || exit "$status"
    results+=$'\n'"$suite: $([ "$status" = 0 ] && echo passed || echo FAILED) after $((SECONDS - start)) s"
  done
  echo "$results"
  [[ $results != *FAILED* ]]
}

# run_quick_tests [CLASS,...]: runs the fast unit tests, then these integration tests. Installs nothing.
run_quick_tests() {
  local status=0
  build_tests "${WITHOUT_CHECKS[@]}"
  all_unit_tests slow || status=1
  if [ $# -gt 0 ]; then
    step quick "Running a failover and a switchover" integration_tests "$1" && require_reports "$1" || status=1
  fi
  summary "$TESTS_STARTED"
  return "$status"
}

# run_one_class CLASS[#METHOD] [-DNAME=VALUE...]: builds only the modules that the class needs.
run_one_class() {
  local class=${1%%#*} sources modules runner=unit_tests status=0
  sources=$(cd "$REPO" && find modules webapp db-migrations -path "*/src/test/*/$class.java")
  [ -n "$sources" ] || die "There is no test class named '$class'. Use its name without the package, such as TwoNodesIT."
  modules=$(awk -F /src/test/ '{ print $1 }' <<<"$sources" | paste -sd, -)
  if [[ $class = *IT ]]; then
    runner=integration_tests
    install_prerequisites "$(sed -n '/"fault"/d; /"smoke"/d; s/^@Tag("\(.*\)")$/\1/p' "$REPO/$sources")"
    # These tests start the launcher or the server, which are not among their Maven dependencies.
    [[ ! $modules =~ webapp|launcher|bench|deployment ]] || modules+=,webapp,modules/launcher
  fi
  build_tests "${WITHOUT_CHECKS[@]}" -pl "$modules" -am
  step class "Running $1" "$runner" "$1" -pl "$modules" -am -DexcludedGroups= "${@:2}" && require_reports "$class" || status=1
  summary "$TESTS_STARTED"
  return "$status"
}

run_lint_stage() {
  run_linters
  step documents "Checking the documents" maven -pl modules/testing/documents test && return
  summary "$TESTS_STARTED"
  return 1
}

# run_tests [OPTION|CLASS [-DNAME=VALUE...]]
run_tests() {
  local suite selected="" stages="logic functional faults"
  local usage="Usage: ./failover test [--unit|--core|--suite NAME,...|--all|--long|CLASS]. See ./failover test --help."
  [[ $# -le 1 || "$1 $#" = "--suite 2" || $1 != -* && "${*:2} " =~ ^(-D[^-].*\ )+$ ]] || die "$usage"
  case "${1-}" in
    --core) selected=core ;;
    --suite)
      selected=$(tr , ' ' <<<"${2-}")
      [[ $selected = *[a-z]* ]] || die "--suite needs a name. The suites are: $(suite_names | xargs)."
      ;;
    --logic) selected=core stages=logic ;;
    --functional | --faults) selected="core $SUITES" stages=${1#--} ;;
    --slow) selected=$SUITES ;;
    --all) selected="core $SUITES" ;;
    --long) selected="core $SUITES $RELEASE_SUITES" ;;
    --unit | --lint | --mutation) ;;
    -*) die "Unknown option '$1'. $usage" ;;
  esac
  for suite in $selected; do
    grep -qxF -- "$suite" <<<"$(suite_names)" || die "There is no suite named '$suite'. The suites are: $(suite_names | xargs)."
  done
  # The compiler is faster with this collector. In .mvn/jvm.config, it would conflict with one that the user selects.
  export MAVEN_OPTS=${MAVEN_OPTS:--XX:+UseParallelGC}
  maven_is_possible
  find_node
  mkdir -p "$TEST_LOGS"
  touch "$TESTS_STARTED"
  case "${1-}" in
    "") run_quick_tests FailoverIT,RequestedSwitchoverIT ;;
    --unit) run_quick_tests ;;
    --lint) run_lint_stage ;;
    --mutation) run_mutations ;;
    --*)
      if grep -qw core <<<"$selected"; then
        [[ $stages != *" "* ]] || run_lint_stage
        build_with_checks
      else
        build_tests "${WITHOUT_CHECKS[@]}"
      fi
      run_suites "$selected" "$stages"
      ;;
    *) run_one_class "$@" ;;
  esac
}
