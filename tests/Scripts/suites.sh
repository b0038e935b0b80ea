# shellcheck shell=bash disable=SC2034
# The nightly tier of tests: random seeds and large sizes. A script reads this file in the root of the checkout.

# Each suite is a project, a filter, and the sizes. Each list is a part of the stage "release".
state_machine_suites=(
  "Tests Membership.Tests.Properties MEMBERSHIP_CASES=500"
  "Tests Membership.Tests.Model MEMBERSHIP_CASES=2000"
  "Tests Membership.Tests.Hostile|Membership.Tests.Collections|Membership.Tests.State MEMBERSHIP_CASES=5000 MEMBERSHIP_HOSTILE_INPUTS=200000"
)
registry_suites=(
  "Registry.Tests Membership.Registry.Tests.Hostile MEMBERSHIP_WIRE_RUNS=2000000 MEMBERSHIP_AUTH_RUNS=400000"
  "Registry.Tests IsolationProperties MEMBERSHIP_CASES=10"
  "Registry.Tests Web.ProxyTests"
)
day_suites=(
  "Registry.Tests OrdinaryDayTests MEMBERSHIP_MACHINES=5000 MEMBERSHIP_HOURS=8"
)
cluster_suites=(
  "Cluster.Tests Category=Nightly&FullyQualifiedName!~FiveProcesses"
  "Cluster.Tests Damage|HostileBytes|OutcomeFormat|EventRing MEMBERSHIP_DAMAGES=500 MEMBERSHIP_FILE_DAMAGES=3 MEMBERSHIP_HOSTILE_INPUTS=200000"
)
kills_suites=(
  "Cluster.Tests KillLoop MEMBERSHIP_KILLS=60"
  "Cluster.Tests FiveProcesses MEMBERSHIP_KILLS=25 MEMBERSHIP_CASES=3"
)
programs_suites=(
  "EndToEnd Category=Nightly"
  "Browser.Tests Membership.Browser.Tests"
)

new_seed() { echo $((RANDOM * 32768 + RANDOM)); }

# Runs a suite with a new seed, after a build with "-c Release". The further arguments are the command that runs tests.
# Only two classes run at once, because the replicas of more would starve each other.
run_suite() (
  read -r project filter sizes <<<"$1"
  read -r -a settings <<<"MEMBERSHIP_SEED=$(new_seed) $sizes"
  echo "== ${settings[*]} dotnet test tests/Membership.$project --filter '$filter'"
  export "${settings[@]}"
  "${@:2}" "tests/Membership.$project" -c Release --no-build --filter "$filter" -- xUnit.MaxParallelThreads=2
)

# Builds and runs these suites as steps of a stage.
try_suites() {
  # At these sizes, a single property can run for more than 15 minutes.
  local suite hang_timeout=45m
  compile build -c Release
  for suite; do step "$suite" run_suite "$suite" tests; done
}

# Runs the simulator from a new seed: seeds|schedules COUNT.
simulate() { dotnet run --project tests/Programs/Membership.Simulator -c Release --no-build -- "$1" "$(new_seed)" "$2"; }
