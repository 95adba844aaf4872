# shellcheck shell=bash disable=SC2154 # the calling script sets $work and $gramme
# Shared by the test scripts, which set $work to a temporary directory.

paused='' server=''

say() { echo "$SECONDS s: $*"; }

# Prints a command's output only if it fails.
quietly() {
  "$@" >"$work/log" 2>&1 || {
    cat "$work/log" >&2
    echo "failed: $*" >&2
    return 1
  }
}

# Installs the npm packages of a directory's lock file outside the tree, in $tools. After changing package.json, run
# `npm install --package-lock-only --omit-lockfile-registry-resolved` there, so that the lock file names no registry.
install_npm_tools() { # DIRECTORY
  tools=${XDG_CACHE_HOME:-$HOME/.cache}/gramme-npm/$(cat "$1"/package{,-lock}.json | cksum | cut -d' ' -f1)
  if [ ! -f "$tools/done" ]; then
    mkdir -p "$tools"
    cp "$1"/package{,-lock}.json "$tools"
    # The Keyv suite depends on sqlite3, whose script would download a binary that no test here uses.
    quietly npm ci --prefix "$tools" --ignore-scripts --no-audit --no-fund
    touch "$tools/done"
  fi
}

# Repeats a command every second until it succeeds. On timeout, prints the end of its last output and fails.
await() { # SECONDS COMMAND...
  local await_end=$((SECONDS + $1))
  shift
  until "$@" >"$work/awaited" 2>&1; do
    if [ "$SECONDS" -ge "$await_end" ]; then
      echo "timed out waiting for: $*" >&2
      tail -n 20 "$work/awaited" >&2
      return 1
    fi
    sleep 1
  done
}

# Starts the conformance suite's cluster as $server, unless CONFORMANCE_NODES names one. Call it from the repository's root.
start_conformance_cluster() {
  if [ -z "${CONFORMANCE_NODES:-}" ]; then
    client/conformance/run --serve >"$work/cluster" 2>&1 &
    server=$!
  fi
}

conformance_cluster_has_started() { grep -q CONFORMANCE_NODES= "$work/cluster" || ! kill -0 "$server"; }

# Waits for that cluster, and exports its addresses.
await_conformance_cluster() {
  if [ -n "$server" ]; then
    await 900 conformance_cluster_has_started
    CONFORMANCE_NODES=$(sed -n 's/^export CONFORMANCE_NODES=//p' "$work/cluster" | grep .) || { cat "$work/cluster" >&2; return 1; }
    export CONFORMANCE_NODES
  fi
}

stop_server() {
  if [ -n "$server" ]; then
    kill "$server" 2>/dev/null || true
    wait "$server" 2>/dev/null || true
    server=''
  fi
}

# An exit trap for scripts that use $gramme to run a local cluster in $work/nodes. It also resumes the process $paused
# and stops the process $server, if they are set.
remove_local_cluster() {
  local code=$?
  trap - EXIT
  [ -z "$paused" ] || kill -CONT "$paused" 2>/dev/null || true
  stop_server
  if [ -d "$work/nodes" ]; then
    "$gramme" -q -y local down --dir "$work/nodes" --purge >"$work/down.log" 2>&1 || cat "$work/down.log" >&2
  fi
  rm -rf "$work"
  exit "$code"
}
