# shellcheck shell=bash disable=SC2034
# The commands of the stages. A failed step is recorded, and the stage continues. Any other failure ends the stage.

results=$PWD/artifacts/results
failures=0

# Runs a command, and records its verdict and its time: KIND NAME COMMAND... The exit code 77 says that the command cannot run here.
record() {
  local began=$SECONDS status=0 verdict
  echo "== $2"
  "${@:3}" </dev/null || status=$?
  case $status in 0) verdict=passed ;; 77) verdict=skipped ;; *) verdict=failed failures=1 ;; esac
  printf '%s\t%s\t%4d s\t%s\n' "$1" "$verdict" $((SECONDS - began)) "$2" | tee -a "$results/steps.tsv"
}

# A build, or a run that writes its own result file.
step() { record step "$@"; }

# A script that counts as one test.
check() { record check "$@"; }

# Runs a step or a check that mostly waits beside the next ones, and prints its output at its end. The stage must end with "wait".
beside() { { output=$("$@" 2>&1); printf '%s\n' "$output"; } & }

# A test that hangs ends the run of its project, and the output names it.
tests() { dotnet test --nologo --logger trx --results-directory "$results" --blame-hang-timeout "${hang_timeout:-15m}" --blame-hang-dump-type none "$@"; }

# Runs "dotnet build", "pack" or "publish". The stage "test" runs the analyzers.
compile() { dotnet "$@" --nologo -v q -p:RunAnalyzers=false; }

# Installs the Debian packages of missing programs: PROGRAM[=PACKAGE]... That needs root. A test whose program stays missing is skipped.
require() {
  local need packages=()
  for need; do
    command -v "${need%=*}" >/dev/null || packages+=("${need#*=}")
  done
  [ "${#packages[@]}" = 0 ] || apt_get install --no-install-recommends "${packages[@]}" || echo "Not installed: ${packages[*]}"
}

# Stages that run side by side take turns, because apt fails when its lists are locked.
apt_get() {
  command -v apt-get >/dev/null && [ "$(id -u)" = 0 ] &&
    { flock -w 900 9 && timeout 120 apt-get update -q 9<&- && DEBIAN_FRONTEND=noninteractive timeout 600 apt-get -q -y "$@" 9<&-; } \
      >/dev/null </dev/null 9</var/lib/apt
}

# Puts the oldest Caddy that the manual allows on the PATH. Debian's package is too old.
require_caddy() {
  conda_install artifacts/caddy caddy=2.11.2 || echo "Not installed: caddy"
  PATH=$PWD/artifacts/caddy/bin:$PATH
}

# Puts Node.js 26 on the PATH, unless that or a later version is there. Debian's package is too old.
require_node() {
  node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null && return
  conda_install artifacts/node nodejs=26 || echo "Not installed: nodejs"
  PATH=$PWD/artifacts/node/bin:$PATH
}

# Installs conda-forge packages into a folder under artifacts, unless they are already there: FOLDER SPEC... Returns 77 if micromamba is missing.
conda_install() {
  local folder specs=("${@:2}")
  folder=$(realpath -m "$1")

  # The marker is written last, so an interrupted installation or a changed spec is installed again.
  [ "$(cat "$folder/.specs" 2>/dev/null)" != "${specs[*]}" ] || return 0
  command -v micromamba >/dev/null || { echo "micromamba is needed to install ${specs[*]}."; return 77; }
  [[ $folder == "$(realpath -m artifacts)"/* ]] || { echo "'$1' is not a folder under artifacts." >&2; return 2; }
  rm -rf "$folder"
  timeout 600 micromamba create -q -y -p "$folder" --override-channels -c conda-forge "${specs[@]}" </dev/null || return
  echo "${specs[*]}" >"$folder/.specs"
}
