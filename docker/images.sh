# shellcheck shell=bash disable=SC2154 # the calling script sets the shared variables
# Builds images without a registry. Shared by docker/try and docker/kubernetes/image, which set $work to a temporary
# directory and call stop_daemon and unmount on exit.

. build/lib.sh
cache=${XDG_CACHE_HOME:-$HOME/.cache}/gramme-docker
daemon='' job=''

cannot() {
  echo "Docker cannot run here: $*" >&2
  exit 77
}
# Runs the command in the background, so that signals are handled immediately.
run() { # LOG COMMAND...
  local log=$1 code=0
  shift
  (set -e && "$@") >"$log" 2>&1 &
  job=$!
  wait "$job" || code=$?
  job=
  return "$code"
}

stop_daemon() {
  kill "$daemon" 2>/dev/null || true
  for _ in {1..300}; do
    [ -e "/proc/$daemon" ] || break
    sleep 0.1
  done
  kill -9 "$daemon" 2>/dev/null || true
  # Remove the daemon's cgroups, which are now empty.
  find /sys/fs/cgroup -depth -type d -path '*/docker*' -exec rmdir {} + 2>/dev/null || true
}
unmount() {
  local mount
  while read -r mount; do umount -l "$mount" || true; done < <(awk -v at="$work/" -v kept="$cache/" \
    'index($2, at) == 1 || index($2, kept) == 1 { print $2 }' /proc/mounts | sort -r)
}

install() { # COMMAND PACKAGE: installs the package if the command is missing
  command -v "$1" >/dev/null && return
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null || cannot "$1 is missing, and installing it requires root on Debian"
  [ -e "$work/updated" ] || apt-get update -qq
  touch "$work/updated"
  # Runlevel 1 prevents the package from starting services.
  RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$2" >"$work/apt" 2>&1 \
    || cannot "$2 cannot be installed: $(tail -n 1 "$work/apt")"
}

start_daemon() {
  [ "$(uname)" = Linux ] && [ "$(id -u)" = 0 ] || cannot "no daemon responds, and starting one requires root on Linux"
  install dockerd docker.io
  export DOCKER_HOST=unix://$work/docker.sock
  mkdir -p "$cache"
  # No iptables rules and no forwarding: containers can reach only each other.
  nice -n 5 dockerd --host "$DOCKER_HOST" --data-root "$cache/data" --exec-root "$work/run" --pidfile "$work/pid" \
    --iptables=false --ip6tables=false --ip-forward=false --bridge=none >"$work/daemon.log" 2>&1 </dev/null &
  daemon=$!
  for _ in {1..300}; do
    docker info >/dev/null 2>&1 && return
    [ -e "/proc/$daemon" ] || break
    sleep 0.1
  done
  cannot "dockerd did not start: $(grep -E 'level=(error|fatal)|^failed' "$work/daemon.log" | tail -n 1)"
}

# Uses a Docker client that supports BuildKit, either built in or through the buildx plugin.
docker() { command "$client" "$@"; }
find_client() {
  client=docker
  if ! command docker buildx version >/dev/null 2>&1 && [ -x /usr/bin/docker ]; then client=/usr/bin/docker; fi
}

# Starts a temporary daemon if none responds.
find_daemon() {
  install docker docker.io
  find_client
  docker info >/dev/null 2>&1 || start_daemon
  find_client
}

# --- base images, built from Debian packages ---
has() { docker image inspect "$1" >/dev/null 2>&1; }
jre_image() {
  [ "$(id -u)" = 0 ] || cannot "JDK and JRE are not both set, and building base images with debootstrap requires root"
  install debootstrap debootstrap
  if ! has gramme-try-jre; then
    say "building a base image with debootstrap (first run only)"
    run "$work/debootstrap.log" debootstrap --variant=minbase --include=openjdk-25-jre-headless trixie "$work/root" \
      || { tail -n 3 "$work/debootstrap.log" >&2 && exit 1; }
    rm -rf "$work"/root/var/cache/apt/archives/*.deb "$work"/root/var/lib/apt/lists/*
    tar -C "$work/root" -c . | docker import - gramme-try-jre >/dev/null
    rm -rf "$work/root"
  fi
}
jdk_image() {
  if ! has gramme-try-jdk; then
    # Copy the host's CA certificates, so that Maven can reach the same repositories from the container.
    mkdir "$work/jdk"
    cp -rL /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/java "$work/jdk/"
    cat >"$work/jdk/Dockerfile" <<'EOF'
FROM gramme-try-jre
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless curl unzip
COPY ca-certificates.crt /etc/ssl/certs/
COPY java /etc/ssl/certs/java
EOF
    build -t gramme-try-jdk "$work/jdk"
  fi
}
build() {
  DOCKER_BUILDKIT=1 run "$work/build.log" docker build --network=host "$@" || {
    tail -n 40 "$work/build.log" >&2
    exit 1
  }
}
