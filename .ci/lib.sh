# shellcheck shell=bash
# Shared by .ci/run and .ci/system.

check_no_node_is_left() {
  local left
  left=$(pgrep -f 'io\.gramme\.(node\.app\.Main|testkit\.WatchedNode)' || true)
  if [ -n "$left" ]; then
    echo "node processes were left running: $left" >&2
    return 1
  fi
}
