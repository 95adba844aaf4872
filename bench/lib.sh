# shellcheck shell=bash
# Shared by the benchmark scripts: paths, the machine description, and starting and stopping the measured systems.
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
work=${WORK:-$root/bench/target/run}
gramme=$root/gramme
classes=$root/bench/target/quick/classes
port=${PORT:-7070} # the local cluster and the other stores use the 400 ports from this one
tls_port=$((port + 340))

# Prints the class path of the benchmarks, after compiling them if a source file has changed.
bench_classpath() (
  cd "$root" || exit
  local file=bench/target/quick/classpath sources=(pom.xml {common,ring,gossip,history,backup,node,client,cli,testkit,bench}/{pom.xml,src})
  if [ ! -f $file ] || [ -n "$(find "${sources[@]}" -newer $file -print -quit)" ]; then
    ./mvnw -q -Dquick test-compile dependency:build-classpath -pl bench -am -Dmdep.outputFile=target/quick/classpath >&2 || exit
    touch $file
  fi
  printf '%s:%s' "$classes" "$(cat $file)"
)

machine() {
  local cpu
  cpu=$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)
  echo "commit $(git -C "$root" rev-parse --short HEAD), $(nproc) cores ($cpu), $(($(sed -n 's/^MemTotal: *\([0-9]*\).*/\1/p' /proc/meminfo) / 1048576)) GiB, $(uname -sr), $(java -version 2>&1 | head -n 1), load average $(cut -d' ' -f1-3 /proc/loadavg)"
}

# JVM options for Gramme's nodes. Cassandra's nodes get the same heap size.
node_opts=${NODE_OPTS:--Xms1g -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=20}

start_gramme() { # NODES: starts a fresh local cluster
  GRAMME_NODE_OPTS=$node_opts \
    "$gramme" local up -n "$1" --dir "$work/gramme" --base-port "$port" >&2
  curl -fsS -X PUT -H 'Content-Type: application/json' -d '{"siblings":"lww"}' "http://127.0.0.1:$port/v1/buckets/ycsb" >&2
}

stop_gramme() {
  [ -d "$work/gramme" ] && "$gramme" local down --purge --dir "$work/gramme" >&2 || true
}

# Starts a second cluster with gramme init: TLS for peers and clients, and an access token on each request. Each node has one
# event loop, as in the local cluster; two would oversubscribe the cores and distort the comparison.
start_gramme_tls() {
  local i code
  mkdir -p "$work/tls"
  for i in 1 2 3; do
    if [ $i = 1 ]; then
      GRAMME_DIR=$work/tls/1 GRAMME_NODE_OPTS=$node_opts GRAMME_NODE_SHARDS=1 \
        "$gramme" init 127.0.0.1 127.0.0.2 127.0.0.3 --base-port "$tls_port" >"$work/tls/joins"
    else
      code=$(grep -A1 "^On 127.0.0.$i" "$work/tls/joins" | tail -n 1 | sed 's/.*join //')
      GRAMME_DIR=$work/tls/$i GRAMME_NODE_OPTS=$node_opts GRAMME_NODE_SHARDS=1 "$gramme" join "$code" >&2
    fi
  done
  curl -fsS --cacert "$work/tls/1/node/ca.crt" -H "Authorization: Bearer $(cat "$work/tls/1/node/admin.token")" \
    -X PUT -H 'Content-Type: application/json' -d '{"siblings":"lww"}' "https://127.0.0.1:$tls_port/v1/buckets/ycsb" >&2
}

stop_gramme_tls() {
  local i
  for i in 1 2 3; do
    [ -d "$work/tls/$i" ] && GRAMME_DIR=$work/tls/$i "$gramme" node stop >&2 || true
  done
  rm -rf "$work/tls"
}

need() { # program, conda-forge package: exits with instructions if the program is not on the PATH
  command -v "$1" >/dev/null && return
  echo "$1 is not on the PATH; install it with 'micromamba create -y -p DIR -c conda-forge $2' and pass --tools DIR/bin" >&2
  exit 2
}

await_server() { # directory with the files pid and log, then a command that succeeds once the server is ready
  local server=$1; shift
  for _ in $(seq 300); do
    kill -0 "$(cat "$server/pid")" 2>/dev/null || break
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.2
  done
  echo "the server in $server did not become ready; its log ends with:" >&2
  tail -n 20 "$server/log" >&2
  exit 1
}

stop_servers() { # directory: kills the servers in its subdirectories n1, n2 and so on, and deletes their data
  local pid
  for pid in "$1"/n*/pid; do
    [ -f "$pid" ] && kill -9 "$(cat "$pid")" 2>/dev/null || true
  done
  sleep 0.5
  rm -rf "$1"/n[0-9]
}

# Starts a primary and two replicas that fsync every write.
start_valkey() {
  local i server role=()
  for i in 1 2 3; do
    server=$work/valkey/n$i
    rm -rf "$server"; mkdir -p "$server"
    setsid valkey-server --bind 127.0.0.1 --port $((port + 300 + i)) --dir "$server" --save '' --appendonly yes \
      --appendfsync always --repl-diskless-sync-delay 0 "${role[@]}" >"$server/log" 2>&1 </dev/null &
    echo $! >"$server/pid"
    disown
    await_server "$server" grep -q 'Ready to accept connections' "$server/log"
    if [ $i != 1 ]; then await_server "$server" grep -q 'REPLICA sync: Finished with success' "$server/log"; fi
    role=(--replicaof 127.0.0.1 $((port + 301)))
  done
}

fetch_driver() { # another store: downloads its client library once
  if [ ! -d "$work/$1/driver" ]; then
    "$root/mvnw" -q -f "$root/bench/$1/driver/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/$1/driver" >&2
  fi
}

# Starts member 1, 2 or 3 on its existing data, if any. etcd keeps every overwritten value until it is compacted, which by default
# is never.
start_etcd_member() {
  local i members='' server=$work/etcd/n$1 client=http://127.0.0.1:$((port + 310 + $1)) peer=http://127.0.0.1:$((port + 320 + $1))
  for i in 1 2 3; do members+=${members:+,}n$i=http://127.0.0.1:$((port + 320 + i)); done
  mkdir -p "$server"
  setsid etcd --name "n$1" --data-dir "$server/data" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$members" \
    --auto-compaction-retention 1m --quota-backend-bytes 8000000000 >>"$server/log" 2>&1 </dev/null &
  echo $! >"$server/pid"
  disown
}

await_etcd() {
  local i
  for i in 1 2 3; do
    await_server "$work/etcd/n$i" curl -fsS -m 2 "http://127.0.0.1:$((port + 310 + i))/health"
  done
}

# Starts three new members.
start_etcd() {
  local i
  rm -rf "$work"/etcd/n[123]
  for i in 1 2 3; do start_etcd_member $i; done
  await_etcd
}

median() { # prints the median of the numbers on standard input, one per line
  sort -g | awk '{ v[NR] = $1 } END { if (NR % 2) print v[(NR + 1) / 2]; else if (NR) print (v[NR / 2] + v[NR / 2 + 1]) / 2 }'
}
