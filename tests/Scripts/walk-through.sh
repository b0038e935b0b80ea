#!/usr/bin/env bash
# Runs every command of the operator's pages, as it stands there, on four machines: network namespaces with an address, a data folder and a home
# each. Needs root, jq, and the programs as `dotnet build` leaves them. The first argument is the program RegistryReplica of the last release, from which the
# cluster is upgraded. Without it, the script skips that chapter and ends with 77. MEMBERSHIP_TOOL names another build of the tool; the native one starts much
# faster.
set -u -o pipefail

. "$(dirname "$0")/namespaces.sh"
require_root
enter_namespaces "$@"

cd "$(dirname "$0")/../.."
root=$PWD
manual=("$root"/src/docs/operate/{install,tls,secure,back-up,repair,upgrade,monitor}.md "$root/src/docs/call/http.md")
former=${1:-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
declare -A machine address

# The programs end before optimized code would pay for its compilation. The threshold is hexadecimal.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000

# ---- Machines

# The bridge between them.
ip link set lo up
ip link add switch type bridge
ip link set switch up

boot() {
  local name=$1
  address[$name]=$2
  mkdir -p "$work/$name/home" "$work/$name/disk"
  unshare --net --mount bash -c "mount --bind '$work/$name/disk' /var/lib && echo up && exec sleep infinity" >"$work/$name/state" &
  machine[$name]=$!
  until [ -s "$work/$name/state" ]; do sleep 0.05; done
  ip link add "port-$name" type veth peer name eth0 netns "${machine[$name]}"
  ip link set "port-$name" master switch up
  nsenter --target "${machine[$name]}" --net bash -c "ip link set lo up; ip address add $2/16 dev eth0; ip link set eth0 up"
}

# Runs commands on a machine, in its home.
on() {
  nsenter --target "${machine[$1]}" --net --mount --wd="$work/$1/home" \
    env PATH="$work/bin:$PATH" HOME="$work/$1/home" PROGRAM="${PROGRAM:-}" MORE="${MORE:-}" bash -e -o pipefail -c "[ ! -f profile ] || . ./profile; $2"
}

# The program of a replica stays up behind the command that starts it, as under a supervisor.
mkdir "$work/bin"
cat >"$work/bin/membership-server" <<SCRIPT
#!/usr/bin/env bash
program=\${PROGRAM:-$root/src/Membership.Server/bin/Debug/net11.0/membership-server}
[[ "\$1" == --* ]] || exec "\$program" "\$@"

# The wait below can begin before the new process has emptied the log of the former one.
: >log
setsid "\$program" "\$@" \$MORE >log 2>&1 </dev/null &
echo \$! >replica.pid
until grep -q 'is up, its data' log || ! kill -0 \$! 2>/dev/null; do sleep 0.1; done
SCRIPT
tool=(dotnet "$root/src/Membership.Cli/bin/Debug/net11.0/Membership.Cli.dll")
[ -z "${MEMBERSHIP_TOOL:-}" ] || tool=("$MEMBERSHIP_TOOL")
printf '#!/usr/bin/env bash\nexec %s "$@"\n' "${tool[*]@Q}" >"$work/bin/membership"

# A replica refuses variables with this prefix that are not its settings.
unset MEMBERSHIP_TOOL
chmod +x "$work/bin/"*

end_with() {
  local pid
  pid=$(cat "$work/$2/home/replica.pid")
  kill "-$1" "$pid"
  timeout 60 tail --pid="$pid" --sleep-interval=0.05 -f /dev/null
}

stop() { for name in "$@"; do end_with TERM "$name" || return 1; done; }

# The machine burns down and comes back without a disk.
lose() { end_with KILL "$1" && rm -rf "$work/$1/disk/"*; }

# ---- The pages

# A block of commands: the chapter, and which of its blocks. Blocks that name a language are not run: they need the world outside, or are files.
block() {
  echo "$1 $2" >>"$work/used"
  awk -v chapter="## $1" -v number="$2" '
    FNR == 1 { here = 0 }
    /^## / { here = $0 == chapter }
    /^ *```/ { open = !open; counts = /```$/; if (open && here && counts) { count++; indent = match($0, /`/) - 1 }; next }
    here && open && counts && count == number { print substr($0, indent + 1) }' "${manual[@]}"
}

blocks() {
  awk '
    FNR == 1 { chapter = FILENAME; count = 0 }
    /^## / { chapter = substr($0, 4); count = 0 }
    /^ *```/ { open = !open; if (open && /```$/) print chapter " " ++count }' "${manual[@]}"
}

# The same commands with another machine's id, address and certificate.
for_machine() {
  sed -e "s/--id a /--id $1 /; s/--replica-id a /--replica-id $1 /; s/--listen-wire 10.0.0.1/--listen-wire ${address[$1]}/; s#tls/a\\.#tls/$1.#g"
}

# A list for --replicas.
members() {
  local list=
  for name in "$@"; do list+=,$name=${address[$name]}:7002; done
  echo "${list#,}"
}

# Starts a replica with all settings on its command line: its cluster, the replicas in its list, and its folder where that is another one.
start() {
  on "$1" "$(block "Replace a machine" 3 | sed -e "s/--id d /--id a /; s/--listen-wire 10.0.0.4/--listen-wire 10.0.0.1/; s/--https [^ ]* //; s#tls/d\\.#tls/a.#g" | for_machine "$1" |
    sed -e "s#--replicas [^ ]*#--replicas $3#; s/--cluster ops /--cluster $2 /; s#--data [^ ]*#--data ${4:-/var/lib/membership}#")"
}

# What a replica reads from its home.
equip() {
  for name in "$@"; do
    [ "$name" != a ] || continue
    mkdir -p "$work/$name/home/tls"
    cp -p "$work/a/home/"{secret,tokens,profile} "$work/$name/home/"
    cp -p "$work/a/home/tls/"{ca.pem,"$name".pem,"$name".key} "$work/$name/home/tls/"
  done
}

# Gives a machine another address, and its certificate, too.
renumber() {
  address[$1]=$2
  nsenter --target "${machine[$1]}" --net bash -c "ip address flush dev eth0 && ip address add $2/16 dev eth0" && on a "membership-server make-certificates tls $1=$2" && equip "$1"
}

# The operator's list of replicas.
look_at() {
  local list=
  for name in "$@"; do list+=,${address[$name]}:7001; done
  sed -i "s/MEMBERSHIP_ENDPOINTS=[^ ]*/MEMBERSHIP_ENDPOINTS=${list#,}/" "$work/a/home/profile"
}

healthy() {
  for _ in $(seq 120); do
    on a "membership health" >"$work/health" 2>&1 && return
    sleep 0.5
  done
  cat "$work/health"
  return 1
}

has_ops() { on a "membership network list" | grep -q ops; }

# A step of the walk; the first that fails ends it.
step() {
  local title=$1
  shift
  if "$@"; then
    echo "done: $title"
  else
    echo "failed: $title"
    tail -n 15 "$work"/*/home/log | cut -c 1-300
    exit 1
  fi
}

# ---- The walk

boot a 10.0.0.1
boot b 10.0.0.2
boot c 10.0.0.3
boot d 10.0.0.4

install() {
  on a "$(block Install 1)" && block Install 3 | head -n 1 >"$work/a/home/profile" && equip b c || return 1
  cp "$work/a/home/b.json" "$work/b/home" && cp "$work/a/home/c.json" "$work/c/home" || return 1
  for name in a b c; do on "$name" "$(block Install 2 | sed "s/a\\.json/$name.json/")" || return 1; done
  healthy && on a "$(block Install 3)" && on b "$(block "Send a request" 1 | sed 's#http://127.0.0.1:8081#--cacert tls/ca.pem https://10.0.0.1:8443#')" | grep backbone
}

fill() {
  on a 'rm -f owner.pem
    key=$(membership node keygen owner.pem -o json | grep -o "[A-Za-z0-9+/]\{43\}=")
    membership node register --public-key "$key" && membership network create ops --owner 1' >"$work/fill" || { cat "$work/fill"; return 1; }
}

# A folder of its own keeps the files of openssl away from those in use.
make_certificates() {
  on a "$(block Certificates 1)
    mkdir by-openssl && cd by-openssl
    $(block Certificates 2)
    openssl verify -CAfile ca.pem a.pem"
}

serial() { on a "openssl s_client -connect ${address[$1]}:7001 -servername $1 </dev/null 2>/dev/null | openssl x509 -noout -serial"; }

# The replicas take the new certificates while they run.
renew() {
  local before
  before=$(serial b) && [ -n "$before" ] && on a "$(block "Renew certificates" 1)" && equip b c || return 1
  for _ in $(seq 120); do
    [ "$(serial b)" = "$before" ] || { healthy; return; }
    sleep 0.5
  done
  return 1
}

over_http() {
  stop a && MORE="--http 0.0.0.0:8081" start a ops-2 "$(members a b c)" && healthy && on a "$(block "Send a request" 1)" | grep ops || return 1

  # Another machine cannot send a token without TLS, even if it claims to be a proxy.
  on b "$(block "Send a request" 1 | sed "s/127.0.0.1/${address[a]}/") -H 'X-Forwarded-Proto: https' -H 'X-Forwarded-For: 127.0.0.1'" | grep tls_required
}

restore() {
  stop a b c || return 1
  for name in a b c; do
    [ "$name" = a ] || cp "$work/a/home/ops.snapshot" "$work/$name/home/"
    on "$name" "$(block "Restore into a new cluster" 1 | for_machine "$name")" || return 1
  done
  for name in a b c; do start "$name" ops-2 "$(members a b c)" /var/lib/membership-2 || return 1; done
  healthy && has_ops && stop a b c
}

look_back() {
  on a "$(block "Restore into a new cluster" 2) && membership snapshot verify then.snapshot" || return 1
  for name in a b c; do start "$name" ops "$(members a b c)" || return 1; done
  healthy && has_ops
}

replace_by_other() {
  lose c && on a "$(block "Replace a machine" 1)
    $(block "Replace a machine" 2)" && equip d && on d "$(block "Replace a machine" 3)" && on a "$(block "Replace a machine" 4)" || return 1
  look_at a b d && healthy && has_ops
}

replace_by_same() {
  lose d && on a "membership cluster remove d --yes" && start c ops "$(members a c)" && on a "membership cluster add c 10.0.0.3:7002" || return 1
  look_at a b c && healthy && has_ops && on a "$(block "Replace a machine" 5)" && healthy
}

recover() {
  lose b && lose c && stop a || return 1
  # The first look asks for a confirmation.
  on a "$(block "Recover from a lost quorum" 1)"
  [ $? = 8 ] && on a "$(block "Recover from a lost quorum" 2)" || return 1
  start a ops-2 "$(members a)" && start b ops-2 "$(members a b)" && start c ops-2 "$(members a c)" && on a "$(block "Recover from a lost quorum" 3)" || return 1
  healthy && has_ops
}

move_one() {
  stop c && renumber c 10.0.1.3 && start c ops-2 "$(members a b c)" && on a "$(block "Move to other addresses" 1)" && look_at a b c && healthy && has_ops
}

move_all() {
  stop a b c && renumber a 10.0.1.1 && renumber b 10.0.1.2 || return 1
  for name in a b c; do on "$name" "$(block "Move to other addresses" 2)" && start "$name" ops-2 "$(members a b c)" || return 1; done
  look_at a b c && healthy && has_ops
}

# Compares the first two columns of what each command of the review prints with an argument.
review_finds() {
  local number=0 expected found
  for expected in "$@"; do
    number=$((number + 1))
    found=$(on a "$(block "Review existing networks and keys" $number)" | cut -f 1,2 | xargs) || return 1
    [[ $found =~ ^$expected$ ]] || { echo "Command $number of the review found '$found', not '$expected'."; return 1; }
  done
}

# Network 2 is open, has a key without limits, and passes from its owner to an admin.
use_old_defaults() {
  on a 'membership node register --public-key W8ILsx+V7DDARHlA472vO1cy8ryzSJRLzRY61rxqXfQ=
    membership network create old --owner 1 --join-rule open --enterprise false
    membership join-key create ops && membership join-key create old --uses unlimited --expires never
    membership member set old 2 admin && membership member leave old 1 --yes' >"$work/fill" 2>&1 || { cat "$work/fill"; return 1; }
}

upgrade() {
  stop a b c || return 1
  for name in a b c; do
    rm -rf "$work/$name/disk/"*
    PROGRAM=$former MORE=--bootstrap start "$name" ops "$(members a b c)" || return 1
  done
  healthy && fill && use_old_defaults && has_ops || return 1
  for name in c b a; do stop "$name" && start "$name" ops "$(members a b c)" && healthy && has_ops || return 1; done
}

step "Install" install
step "Fill it" fill
step "Review a new cluster" review_finds "" "" "" "1 1" ""
step "Make certificates" make_certificates
step "Renew certificates" renew
step "Back up" on a "$(block "Back up" 1)"
step "Restore into a new cluster" restore
step "Write a state of the past" look_back
step "Replace a machine by another one" replace_by_other
step "Replace a machine under the same id" replace_by_same
step "Recover from a lost quorum" recover
step "Move one machine" move_one
step "Move all machines" move_all
step "Correct the clocks" on a "$(block "Correct the clocks" 1)"
step "Ask over HTTP" over_http

all_commands_ran() {
  local missing
  missing=$(blocks | grep -vxFf "$work/used")
  [ -z "$missing" ] || { printf 'Commands of the pages that were not run:\n%s\n' "$missing"; return 1; }
}
step "Every command of the pages ran" all_commands_ran
[ -f "$former" ] || cannot "there is no program of a former release for the upgrade"
step "Upgrade" upgrade
step "Review the upgraded cluster" review_finds "" "2 old" "2 [0-9]+" "1 1 2 2" "2 2"
