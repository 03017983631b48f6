# shellcheck shell=bash
# Prints the results of a test run. Sourced; needs REPO.

# test_reports FILE: prints the reports that are newer than the file, separated by NUL.
test_reports() {
  find "$REPO" -path '*/target/*-reports/TEST-*.xml' -newer "$1" -print0 | sort -z
}

# Summarizes the Surefire and Failsafe reports: one line per module, the total, the slowest classes, then each failure.
# AGAIN counts integration tests that failed once and passed when run again.
summary() {
  # shellcheck disable=SC2016 # an awk program
  test_reports "$1" | xargs -0 -r awk '
    function attribute(name,   at) {
      at = match($0, " " name "=\"[^\"]*\"")
      return at ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : 0
    }
    # The first and last lines of the failure message, indented and truncated. A command prints its error last.
    function message(   text, lines, count, i, line) {
      text = attribute("message"); if (!text) text = attribute("type")
      gsub(/&quot;/, "\"", text); gsub(/&apos;/, "\047", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text)
      count = split(text, lines, /&#10;/); text = ""
      for (i = 1; i <= count; i++) {
        if (i == 21 && count > 41) { text = text "\n    ..."; i = count - 19 }
        line = lines[i]; gsub(/&amp;/, "\\&", line)
        text = text "\n    " substr(line, 1, 240)
      }
      return text
    }
    /<testsuite / && !(FILENAME in seen) {
      seen[FILENAME] = 1
      module = FILENAME; sub(/\/target\/.*/, "", module); sub(/.*\//, "", module)
      if (!(module in tests)) order[++modules] = module
      tests[module] += attribute("tests"); skipped[module] += attribute("skipped")
      bad = attribute("failures") + attribute("errors"); failed[module] += bad
      seconds[module] += attribute("time")
      class = attribute("name"); sub(/.*\./, "", class); duration[class] += attribute("time")
    }
    /<testcase / { test = attribute("classname") "." attribute("name") }
    /^ *<(failure|error)[ >]/ { broken[++breaks] = test " (" FILENAME ")" message() }
    /^ *<(rerunFailure|rerunError)[ >]/ { broken[breaks] = broken[breaks] "\n  and when run again:" message() }
    /^ *<(flakyFailure|flakyError)[ >]/ && !(test in unsteady) { unsteady[test] = " (" module ")" message(); again[module]++ }
    END {
      printf "\n%-15s %6s %7s %8s %6s %8s\n", "MODULE", "TESTS", "FAILED", "SKIPPED", "AGAIN", "SECONDS"
      for (i = 1; i <= modules; i++) {
        m = order[i]
        printf "%-15s %6d %7d %8d %6d %8d\n", m, tests[m], failed[m], skipped[m], again[m], seconds[m]
        t += tests[m]; f += failed[m]; s += skipped[m]; a += again[m]; d += seconds[m]
      }
      printf "%-15s %6d %7d %8d %6d %8d\n", "all", t, f, s, a, d
      for (i = 1; i <= 10; i++) {
        longest = 20; slowest = ""
        for (class in duration) if (duration[class] > longest) { longest = duration[class]; slowest = class }
        if (slowest) printf "slow: %s, %d s\n", slowest, longest
        delete duration[slowest]
      }
      for (i = 1; i <= breaks; i++) print "failed: " broken[i]
      for (test in unsteady) print "passed only when run again: " test unsteady[test]
    }'
}
