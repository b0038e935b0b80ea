# shellcheck shell=bash
# Gives a script a network, mounts and processes of its own. All of them end with the script, and the host sees none of them.

# Ends a script that cannot run on this machine, with the reason.
cannot() { echo "Skipped: $1."; exit 77; }

# Starts the script again with these arguments in new namespaces, unless it is in them already.
enter_namespaces() {
  [ -z "${OWN_NAMESPACES:-}" ] || return 0
  local unshare=(unshare --net --mount --pid --fork --kill-child --mount-proc)

  # Root needs no user namespace, in which it would lose its rights over the files of other users.
  [ "$(id -u)" = 0 ] || unshare+=(--map-root-user)
  command -v ip >/dev/null || cannot "ip is not installed"
  "${unshare[@]}" true 2>/dev/null || cannot "this account cannot make namespaces"
  OWN_NAMESPACES=yes exec "${unshare[@]}" "$0" "$@"
}

require_root() { [ "$(id -u)" = 0 ] || cannot "this script needs root"; }

require_proxy() {
  local version
  case $1 in nginx | caddy) ;; *) echo "The proxy is nginx or caddy." >&2; exit 2 ;; esac
  command -v "$1" >/dev/null || cannot "$1 is not installed"
  [ "$1" = caddy ] || return 0
  version=$(caddy version | grep -oP '^v?\K[0-9.]+') || version=0
  printf '%s\n' 2.11.2 "$version" | sort -CV || cannot "the manual requires Caddy 2.11.2 or later"
}
