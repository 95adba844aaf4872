# shellcheck shell=bash disable=SC2154 # the calling script sets the shared variables
# Downloads the programs of a Kubernetes cluster into $cache, from conda-forge and Debian. Only common tools that are
# missing, such as iptables and curl, are installed on the host.

# Later kubelets refuse to start on hosts with cgroup v1.
readonly KUBERNETES=1.34

download_programs() {
  local program
  for program in micromamba apt-get; do
    command -v "$program" >/dev/null || cannot "$program is not installed"
  done
  for program in ip:iproute2 iptables:iptables pgrep:procps openssl:openssl curl:curl python3:python3 node:nodejs; do
    command -v "${program%:*}" >/dev/null \
      || { apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${program#*:}"; } \
        >"$work/download.log" 2>&1 || cannot "${program#*:} cannot be installed: $(tail -n 1 "$work/download.log")"
  done
  mkdir -p "$cache"
  if [ ! -e "$cache/conda-$KUBERNETES.done" ]; then
    say "downloading Kubernetes $KUBERNETES, Helm and CoreDNS (first run only)"
    rm -rf "$cache/conda"
    micromamba create -q -y -p "$cache/conda" -c conda-forge kubernetes-{server,node,client}="$KUBERNETES" \
      kubernetes-helm coredns runc >"$work/download.log" 2>&1 \
      || cannot "the download from conda-forge failed: $(tail -n 1 "$work/download.log")"
    touch "$cache/conda-$KUBERNETES.done"
  fi
  if [ ! -e "$cache/debian.done" ]; then
    say "downloading containerd, etcd and the CNI plugins (first run only)"
    (cd "$work" && apt-get update -qq && apt-get download -qq containerd containernetworking-plugins etcd-server) \
      >"$work/download.log" 2>&1 || cannot "the download from Debian failed: $(tail -n 1 "$work/download.log")"
    for program in "$work"/*.deb; do dpkg -x "$program" "$cache/debian"; done
    touch "$cache/debian.done"
  fi
}

# Puts only these programs on the PATH, because the conda environment may contain its own openssl or Python.
link_programs() {
  mkdir "$work/bin"
  ln -s "$cache"/conda/bin/{kube*,helm,coredns,runc} "$cache"/debian/usr/bin/{containerd*,ctr,etcd} "$work/bin"
  PATH=$work/bin:$PATH
}
