# shellcheck shell=bash disable=SC2154 # the calling script sets the shared variables
# Starts a one-node Kubernetes with pod networking, Services and cluster DNS. The caller must be the first process of new
# network, mount, PID and UTS namespaces. No network device leads out of them, and everything stops when the caller exits.

# Address ranges that are reserved for documentation (RFC 5737).
readonly NODE_IP=192.0.2.1 SERVICE_RANGE=198.51.100.0/24 POD_RANGE=203.0.113.0/24
# A volume is used only once, and all scenes together need more than 20.
readonly VOLUMES=30

background() { # PROGRAM ARGUMENTS...
  "$@" >"$work/logs/$1.log" 2>&1 </dev/null &
}

isolate() {
  local path setting
  hostname machine
  ip link set lo up
  # The kubelet does not accept a loopback address as its own.
  ip address add "$NODE_IP/32" dev lo
  ip link add pods type bridge
  ip link set pods up
  ip route add "$SERVICE_RANGE" dev pods src "$NODE_IP"
  echo 1 >/proc/sys/net/bridge/bridge-nf-call-iptables || cannot "the kernel lacks br_netfilter"
  # The kubelet and containerd have fixed paths in these directories.
  printf 'nameserver %s\nsearch svc.cluster.local cluster.local\noptions ndots:5\n' "$NODE_IP" >"$work/resolv.conf"
  mount --bind "$work/resolv.conf" /etc/resolv.conf
  for path in /run /var/lib /var/log; do mount -t tmpfs tmpfs "$path"; done
  # The kubelet would change the host's kernel settings. Only net.*, which belongs to the namespace, stays writable, and
  # the kubelet finds the values that it requires in ordinary files.
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  for setting in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1; do
    path=$work/sysctl-$(basename "${setting%=*}")
    echo "${setting#*=}" >"$path"
    mount --bind "$path" "/proc/sys/${setting%=*}"
  done
  mount --make-rshared /
}

start_api_server() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >"$work/tokens.csv"
  openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
  export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/kubectl HELM_CACHE_HOME=$work/helm HELM_CONFIG_HOME=$work/helm
  (umask 077 && cat >"$KUBECONFIG") <<EOF
apiVersion: v1
kind: Config
current-context: check
clusters: [{name: check, cluster: {server: "https://127.0.0.1:6443", certificate-authority: $work/pki/apiserver.crt}}]
users: [{name: check, user: {token: "$token"}}]
contexts: [{name: check, context: {cluster: check, user: check, namespace: shop}}]
EOF
  background etcd --data-dir /var/lib/etcd
  background kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address "$NODE_IP" \
    --cert-dir "$work/pki" --token-auth-file "$work/tokens.csv" --authorization-mode RBAC \
    --service-account-key-file "$work/accounts.key" --service-account-signing-key-file "$work/accounts.key" \
    --service-account-issuer https://127.0.0.1:6443 --service-cluster-ip-range "$SERVICE_RANGE" \
    --kubelet-preferred-address-types InternalIP
}

start_runtime() {
  mkdir "$work/cni"
  cat >"$work/cni/pods.conflist" <<EOF
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "$POD_RANGE"}}]}
EOF
  cat >"$work/containerd.toml" <<EOF
version = 2
root = "$work/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.tracing.processor.v1.otlp",
  "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/gramme-check/pause:1"
  # Root may lack CAP_SYS_RESOURCE.
  restrict_oom_score_adj = true
  disable_apparmor = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "$cache/debian/usr/lib/cni"
    conf_dir = "$work/cni"
EOF
  background containerd --config "$work/containerd.toml"
  await 120 ctr version
  ctr -n k8s.io images import "$work/images.tar" >/dev/null
}

start_node() {
  cat >"$work/kubelet.yaml" <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $NODE_IP
healthzPort: 0
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
clusterDNS: [$NODE_IP]
clusterDomain: cluster.local
resolvConf: ""
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
oomScoreAdj: 0
volumePluginDir: $work/kubelet/plugins-exec
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
featureGates: {KubeletInUserNamespace: true}
EOF
  background kubelet --kubeconfig "$KUBECONFIG" --config "$work/kubelet.yaml" --root-dir "$work/kubelet" \
    --cert-dir "$work/kubelet/pki" --node-ip "$NODE_IP"
  # The zeros leave the host's connection tracking settings unchanged.
  background kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode iptables --cluster-cidr "$POD_RANGE" --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
}

# Like the Corefile of most clusters, with its 30 s cache, but without an upstream resolver.
start_dns() {
  cat >"$work/Corefile" <<EOF
.:53 {
  bind $NODE_IP
  errors
  kubernetes cluster.local in-addr.arpa ip6.arpa {
    kubeconfig $KUBECONFIG check
    pods insecure
    ttl 30
  }
  cache 30
  loadbalance
}
EOF
  background coredns -conf "$work/Corefile"
}

create_volumes() {
  local i
  cat <<EOF
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
EOF
  for ((i = 0; i < VOLUMES; i++)); do
    mkdir -p "$work/volumes/$i/lost+found"
    cat <<EOF
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$i}
spec:
  capacity: {storage: 200Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: $work/volumes/$i}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [machine]}]}]}
EOF
  done
}

start_cluster() {
  isolate
  start_api_server
  start_runtime
  await 300 kubectl get --raw /readyz
  background kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
    --service-account-private-key-file "$work/accounts.key" --flex-volume-plugin-dir "$work/flex"
  background kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
  start_node
  start_dns
  create_volumes | kubectl apply -f - >/dev/null
  await 300 kubectl wait --for condition=Ready node/machine
  await 120 getent hosts kubernetes.default.svc
}
