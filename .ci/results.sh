# shellcheck shell=bash disable=SC2154
# Sums the result files of the test runs and the verdicts of the steps.

clear_results() {
  rm -rf "$results"
  mkdir -p "$results"
}

# Prints the time of each step, the failed tests and the sums. Fails if a step or a test has failed.
# With SKIP_IS_FAILURE=true, a skipped test or step fails too, because it means that the machine lacks a program or a privilege.
sum_results() {
  local files
  shopt -s nullglob
  files=("$results/steps.tsv" "$results"/*.trx)
  echo "== all steps, in $SECONDS s"
  cut -f 2- "$results/steps.tsv"
  awk -F '\t' -v strict="${SKIP_IS_FAILURE:-}" '
    function counter(name) { match($0, " " name "=\"[0-9]+"); return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) + 0 }

    FILENAME ~ /tsv$/ { if ($1 == "check") sum[$2]++; else if ($2 == "failed") steps++; else if ($2 == "skipped") omitted++; next }
    /<Counters / {
      sum["passed"] += counter("passed")
      sum["failed"] += counter("executed") - counter("passed")
      sum["skipped"] += counter("total") - counter("executed")
    }

    # The output of a run is long, so the failed tests are named again, each with the start of its error.
    /<UnitTestResult / { failed = / outcome="Failed"/; if (failed) print "failed test: " substr($0, match($0, / testName="[^"]*/) + 11, RLENGTH - 11) }
    failed && /<ErrorInfo>/ { left = 12; next }
    /<\/ErrorInfo>/ { left = 0 }
    left > 0 { left--; print substr($0, 1, 400) }

    END {
      # A step that has failed without a failed test, such as a build, counts as one.
      if (sum["failed"] == 0) sum["failed"] = steps
      incomplete = strict == "true" && sum["skipped"] + omitted > 0
      if (incomplete) print "The run fails, because it has skipped tests."
      printf "%d passed, %d failed, %d skipped\n", sum["passed"], sum["failed"], sum["skipped"]
      exit incomplete || sum["failed"] > 0 || sum["passed"] + sum["skipped"] == 0
    }' "${files[@]}"
}
