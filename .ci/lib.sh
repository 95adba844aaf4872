# shellcheck shell=bash
# Shared by .ci/run and .ci/system.

# Installs missing Debian packages, if that is possible. Runlevel 1 prevents them from starting a server.
install_if_missing() { # PROGRAM PACKAGE
  if [ "$(id -u)" = 0 ] && ! command -v "$1" >/dev/null && command -v apt-get >/dev/null; then
    { apt-get update && RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$2"; } >/dev/null ||
      echo "could not install $2; the checks that need it cannot run" >&2
  fi
}

# Parents go first, so that they start nothing new.
stop_descendants() { # PID
  local level=$1 descendants=()
  while level=$(pgrep -d , -P "$level"); do descendants+=("$level"); done
  for level in "${descendants[@]}"; do
    # shellcheck disable=SC2086 # a list of process ids
    kill ${level//,/ } 2>/dev/null || true
  done
}

# A node that outlives its parent is no descendant any more, so it is recognised by an inherited variable.
# The name does not begin with GRAMME_, because tests remove those.
export CI_RUN_OF_GRAMME="$$.$RANDOM"

check_no_node_is_left() {
  local node left=()
  for node in $(pgrep -f 'io\.gramme\.(node\.app\.Main|testkit\.WatchedNode)' || true); do
    if [[ "$(ps eww -o command= -p "$node") " == *" CI_RUN_OF_GRAMME=$CI_RUN_OF_GRAMME "* ]]; then left+=("$node"); fi
  done
  if [ ${#left[@]} -gt 0 ]; then
    echo "node processes were left running: ${left[*]}" >&2
    return 1
  fi
}
