# shellcheck shell=bash disable=SC2154 # see below
# The workers in Java, Python and Node.js that build/try-clients and build/try-replacement run. The calling script sets
# $work, $package, $worker_endpoints, $attempt_timeout, $ROUNDS and $INCREMENTS.
#
# A worker takes the arguments DIRECTORY ROUNDS INCREMENTS. Before round N, counted from 0, it waits while the file
# DIRECTORY/pause-N exists. In each round, it increments both counters INCREMENTS times and the locked value once, and
# appends the value that it wrote and its fencing token to DIRECTORY/NAME.writes.
names=(java node python-parent python-child-1 python-child-2 python-asyncio)
declare -A workers=()
jdk=${JAVA_HOME:+$JAVA_HOME/bin/}
java=("${jdk}java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "dist/target/gramme/lib/*:$work/classes")

fail() { echo "$*" >&2 && exit 1; }

# The timeout command passes a signal on to the worker's forked children too.
start_worker() { # NAME COMMAND...
  GRAMME_ENDPOINTS=$worker_endpoints \
    GRAMME_REQUEST_TIMEOUT=45s GRAMME_ATTEMPT_TIMEOUT=$attempt_timeout GRAMME_MAX_ATTEMPTS=10 \
    timeout 1800 "${@:2}" "$work" "$ROUNDS" "$INCREMENTS" >"$work/$1.log" 2>&1 &
  workers[$1]=$!
}

await_exit() { # NAME
  local pid=${workers[$1]}
  unset "workers[$1]"
  wait "$pid" || fail "the worker $1 failed with exit code $?: $(cat "$work/$1.log")"
}

rounds_of() { wc -l <"$work/$1.writes"; }

await_rounds() { # COUNT
  local name worker
  for name in "${names[@]}"; do
    while [ "$(rounds_of "$name")" -lt "$1" ]; do
      for worker in "${!workers[@]}"; do
        if ! kill -0 "${workers[$worker]}" 2>/dev/null; then
          await_exit "$worker"
          fail "the worker $worker ended early"
        fi
      done
      sleep 0.1
    done
  done
}

start_mixed_workers() {
  local name mode
  for name in "${names[@]}"; do touch "$work/$name.writes"; done
  start_worker java "${java[@]}" build/MixedWorker.java
  start_worker node node "$package/test/mixed-worker.js"
  for mode in blocking asyncio; do
    start_worker "python-$mode" env PYTHONPATH=client/python/src python client/python/tests/mixed_worker.py $mode
  done
}

check_locked_writes() { # COUNT
  # The values give the order of the writes. Unlike awk, sort compares 64-bit integers exactly.
  sort -n "$work"/*.writes >"$work/ordered"
  cut -d ' ' -f 1 "$work/ordered" | cmp -s - <(seq "$1") || fail "the workers did not write each value from 1 to $1 once"
  cut -d ' ' -f 2 "$work/ordered" | sort --check --unique -n || fail "the fencing tokens do not rise in the order of the writes"
  say "the fencing tokens rise in the order of the writes"
}
