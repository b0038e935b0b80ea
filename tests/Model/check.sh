#!/usr/bin/env bash
# Checks voters.pml with Spin. The model must be safe in all its states, and must have a counterexample without each guard.
# Usage: tests/Model/check.sh [BOUND=NUMBER...]. The exit code 77 says that a program is missing.
set -euo pipefail

for program in spin gcc; do
  command -v "$program" >/dev/null || { echo "The model needs $program."; exit 77; }
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$(dirname "$0")/voters.pml" "$work"
cd "$work"
bounds=("${@/#/-D}")

# Searches all states until an assertion fails: OPTIMIZATION [SWITCH]. A run ends when it has used up its bounds, so -E accepts all end states.
search() {
  spin "${bounds[@]}" "${@:2}" -a voters.pml
  gcc "$1" -w -DSAFETY -DNOREDUCE -DMEMLIM=8000 -o pan pan.c
  ./pan -E -n > report
}

fail() {
  cat report
  echo "$1"
  exit 1
}

search -O2
if grep -q 'assertion violated' report; then spin "${bounds[@]}" -t -T voters.pml | grep '^r[0-9]'; fi
grep -q 'errors: 0$' report || fail "The model is not safe."
if grep -qE 'not completed|depth too small|MEMLIM|out of memory' report; then fail "The search is not complete."; fi
echo "All $(awk '/states, stored/ { print $1 }' report) states are safe."

for switch in UNCONFIRMED_ADMISSION NO_ELECTION_GATE ADMISSION_WITHOUT_TERM; do
  search -O1 "-D$switch"
  grep -qE 'assertion violated.*(committed|ledTerms)' report || fail "$switch has no counterexample."
  echo "$switch has a counterexample, found after $(awk '/states, stored/ { print $1 }' report) states:"
  spin "${bounds[@]}" "-D$switch" -t -T voters.pml | sed -n 's/^r[0-9]/  &/p'
done
