#!/usr/bin/env bash
# Runs all benchmarks, or those that --only names, and writes a report: compare.sh [--quick] [--only NAME,NAME] [FOLDER]
# The default FOLDER is ./artifacts. Low results are not errors. A benchmark that fails is listed at the end, and the exit code is then 1.
set -uo pipefail

project="$(cd "$(dirname "$0")" && pwd)"
quick=()
folder=artifacts
benchmarks="fleet connected warmup restart servers distant failover neighbour streams watch apply bytes pause scale"
while [ $# -gt 0 ]; do
  case "$1" in
    --quick) quick=(--quick) ;;
    --only) benchmarks="${2//,/ }"; shift ;;
    -*) echo "usage: $0 [--quick] [--only NAME,NAME] [FOLDER]" >&2; exit 2 ;;
    *) folder="$1" ;;
  esac
  shift
done
mkdir -p "$folder"
folder="$(cd "$folder" && pwd)"
report="$folder/benchmarks.md"

# Unpacks etcd without installing it, because an installed etcd would start as a service. Debian's next release has a newer etcd than the present one.
find_etcd() {
  PATH="$folder/etcd/usr/bin:$PATH"
  command -v etcd >/dev/null && command -v etcdctl >/dev/null && return
  command -v apt-get >/dev/null || return
  apt-cache show etcd-server >/dev/null 2>&1 || apt-get update -qq
  mkdir -p "$folder/apt/lists/partial"
  (
    cd "$folder/apt" || exit
    mirror="$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | head -1)"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror testing main" >sources.list
    testing=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD")
    { "${testing[@]}" update && "${testing[@]}" download etcd-server etcd-client; } 2>/dev/null || apt-get download -qq etcd-server etcd-client
    for package in *.deb; do dpkg -x "$package" ../etcd; done
  )
  rm -rf "$folder/apt"
}

# Unpacks PostgreSQL for the same reason. The folder must be readable for the account that runs it, which is not root.
find_postgres() {
  local bin
  if ! compgen -G "/usr/lib/postgresql/*/bin/initdb" >/dev/null && ! command -v initdb >/dev/null && command -v apt-get >/dev/null; then
    apt-cache show postgresql >/dev/null 2>&1 || apt-get update -qq
    (
      mkdir -p "$sections/postgres-files" && cd "$sections/postgres-files" || exit
      server="$(apt-cache depends postgresql | sed -n 's/.*Depends: \(postgresql-[0-9]*\)$/\1/p')"
      apt-get download -qq "$server" "${server/-/-client-}" libpq5 && for package in *.deb; do dpkg -x "$package" .; done
    )
    export LD_LIBRARY_PATH="$sections/postgres-files/usr/lib/$(uname -m)-linux-gnu${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
  fi
  for bin in {,"$sections/postgres-files"}/usr/lib/postgresql/*/bin; do [ ! -x "$bin/initdb" ] || PATH="$PATH:$bin"; done
}

wants() { [[ " $benchmarks " =~ \ ($1)\  ]]; }

# Publishes a program unless the variable names one already: VARIABLE PROJECT PROGRAM [OPTION...]
publish() {
  [ -z "${!1-}" ] || return 0
  dotnet publish "$2" -c Release --use-current-runtime -o "$folder/${3%/*}" -v quiet --nologo -p:RunAnalyzers=false "${@:4}" >&2 &&
    export "$1=$folder/$3" || failed+=("the build of $3")
}

publish_web_hosts() {
  local root="$project/../../.."
  local sample="$root/samples/WebApplication"

  # The sample must not find the packages of an earlier run, which had the same version.
  rm -rf "$root/artifacts/web-application/packages" "$sample"/{bin,obj}
  dotnet pack "$root" -v quiet --nologo -p:RunAnalyzers=false >&2
  publish MEMBERSHIP_WEB_HOST "$sample" web-host/WebApplication -p:PublishReadyToRun=false -p:TieredPGO=true
  publish MEMBERSHIP_PRECOMPILED_WEB_HOST "$sample" precompiled-web-host/WebApplication -p:PublishReadyToRun=true
  publish MEMBERSHIP_NATIVE_WEB_HOST "$sample" native-web-host/WebApplication -p:PublishAot=true
}

describe_machine() {
  echo "# Benchmark results"
  echo
  echo "$(date -u +%Y-%m-%d) · $(nproc) cores ·$(grep -m1 'model name' /proc/cpuinfo | cut -d: -f2) · Linux $(uname -r) ·" \
    "$(stat -f -c %T "${TMPDIR:-/tmp}") · .NET $(dotnet --version) · $(etcd --version 2>/dev/null | head -1 || echo "no etcd") ·" \
    "commit $(git -C "$project" rev-parse --short HEAD 2>/dev/null)${quick:+ · quick}"
  echo
  echo "Load of the machine at the start: $load. Compare ratios only, because absolute results depend on the machine."
}

sections="$(mktemp -d)"
trap 'rm -rf "$sections"' EXIT
chmod 755 "$sections"
failed=()
load="$(cut -d' ' -f1-3 /proc/loadavg)"
find_etcd
! wants fleet || find_postgres
dotnet build -c Release -v quiet --nologo -p:RunAnalyzers=false "$project" || exit 1

# The native builds need a C compiler.
server="$project/../../../src/Membership.Server"
! wants 'fleet|servers|restart' || publish MEMBERSHIP_SERVER "$server" native-server/membership-server -p:Native=true
! wants 'servers|restart' || publish MEMBERSHIP_PUBLISHED_SERVER "$server" published-server/membership-server --no-self-contained
! wants failover || publish MEMBERSHIP_NATIVE_HOST "$project" native-host/Membership.Benchmarks -p:NativeHost=true
! wants connected || publish MEMBERSHIP_FLEET_HOST "$project/../Membership.FleetHost" fleet-host/Membership.FleetHost -p:Native=true
! wants warmup || publish_web_hosts

# The files of the builds must not disturb the turns.
sync

for name in $benchmarks; do
  echo "== $name, after $SECONDS s" >&2
  "$project/bin/Release/net11.0/Membership.Benchmarks" "$name" ${quick[@]+"${quick[@]}"} >"$sections/$name" 2>"$sections/$name.errors" ||
    { failed+=("$name"); echo "FAILED: $name" >&2; tail -20 "$sections/$name.errors" >&2; }
  grep -h '^figure ' "$sections/$name"
done

{
  describe_machine
  echo
  echo "| figure | value | unit | aim |"
  echo "|---|---:|---|---:|"
  (cd "$sections" && cat $benchmarks) | awk '/^figure / { print "| " $2 " | " $3 " | " $4 " | " $6 " |" }'
  for name in $benchmarks; do
    printf '\n## %s\n\n' "$name"
    # Two trailing spaces keep the line breaks outside tables.
    grep -v '^figure ' "$sections/$name" | sed -E 's/^([^|].*)$/\1  /'
    if [[ " ${failed[*]-} " == *" $name "* ]]; then
      printf '\nThe benchmark failed:\n\n```\n%s\n```\n' "$(tail -20 "$sections/$name.errors")"
    fi
  done
} >"$report"
echo "report: $report"
[ ${#failed[@]} -eq 0 ] || { echo "FAILED: ${failed[*]}" >&2; exit 1; }
