# shellcheck shell=bash disable=SC2154 # the calling script sets the shared variables
# The scenes of the Kubernetes check, which follow docs/how-to/run-on-kubernetes.md. Each scene leaves a healthy release
# of three pods, or none, so they can run in any order.

# The last release whose chart issued a certificate that OpenSSL rejects.
readonly OLD_RELEASE=0.3.0

fetch() { # URL CURL OPTIONS...
  curl -sSf --noproxy '*' --max-time 20 --cacert "$work/ca.crt" -H "Authorization: Bearer $(cat "$work/token")" "$@"
}

verify_certificate() {
  local host url
  secret tls.crt | base64 -d >"$work/tls.crt"
  quietly openssl verify -x509_strict -purpose sslserver -CAfile "$work/ca.crt" "$work/tls.crt"
  for host in shop-gramme.shop{,.svc,.svc.cluster.local} shop-gramme-1.shop-gramme-nodes.shop.svc{,.cluster.local}; do
    await 90 fetch "https://$host:7070/v1/ring"
  done
  url=https://shop-gramme-0.shop-gramme-nodes.shop.svc.cluster.local:7071/health/live
  await 90 python3 -c '
import ssl, sys, urllib.request as request
context = ssl.create_default_context(cafile=sys.argv[2])
context.verify_flags |= ssl.VERIFY_X509_STRICT
request.build_opener(request.ProxyHandler({}), request.HTTPSHandler(context=context)).open(sys.argv[1], timeout=20)
' "$url" "$work/ca.crt"
  await 90 node -e '
const options = {ca: require("fs").readFileSync(process.argv[2]), signal: AbortSignal.timeout(20000)};
require("https").get(process.argv[1], options, (response) => process.exit(response.statusCode === 200 ? 0 : 1));
' "$url" "$work/ca.crt"
  say "openssl -x509_strict, curl, Python and Node verify the certificate"
}

scene_install() {
  local before url=https://db.example.org:7070/v1/ring route=db.example.org:7070:shop-gramme.shop.svc:7070
  install "$CHART"
  verify_certificate
  under_load "helm test" quietly helm test shop --timeout 10m

  before=$(founder_ids)
  refused 'subject name' fetch "$url" --connect-to "$route"
  quietly upgrade --set 'tls.extraHosts={db.example.org}'
  await 300 fetch "$url" --connect-to "$route"
  [ "$(founder_ids)" = "$before" ] || fail "a new certificate restarted the pods"
  say "the nodes serve a certificate with an added name, from the same CA and without a restart"
}

scene_update() {
  require_release
  under_load "rolling update" roll --set settings.limits.maxValue=4MiB --set "podAnnotations.update=at-$SECONDS"
}

is_ready() { kubectl wait --for condition=Ready "pod/$1" --timeout 0; }
ready_pods() { [ "$(kubectl get statefulset shop-gramme -o 'jsonpath={.status.readyReplicas}')" = "$1" ]; }
evict() { # POD: asks whether the disruption budget would allow it
  echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}" \
    | kubectl create --raw "/api/v1/namespaces/shop/pods/$1/eviction?dryRun=All" -f -
}

# Pod 0 cannot be scheduled until an upgrade gives it a toleration.
repair_pod_by_upgrade() {
  local others
  others=$(pod_ids shop-gramme-{1,2})
  quietly kubectl taint node machine "broken-$SECONDS:NoSchedule"
  quietly kubectl delete pod shop-gramme-0
  await 120 ready_pods 2
  refused 'shop-gramme-0 is not ready' upgrade --set 'tolerations[0].operator=Exists'
  quietly upgrade --set 'tolerations[0].operator=Exists' --set updateStrategy=OnDelete
  quietly kubectl delete pod shop-gramme-0
  await 600 is_ready shop-gramme-0
  await 300 is_healthy
  [ "$(pod_ids shop-gramme-{1,2})" = "$others" ] || fail "another pod was stopped while pod 0 was down"
  quietly kubectl patch node machine -p '{"spec": {"taints": null}}'
  quietly upgrade --set updateStrategy=RollingUpdate
  await_rollout
}

scene_gate() {
  require_release
  under_load "an upgrade is refused while pod 0 is down; OnDelete repairs it" repair_pod_by_upgrade
}

scene_rotation() {
  local old new
  require_release
  old=$(secret secret)
  new=$(openssl rand -hex 24 | base64 -w0)
  set_secret "{\"secret.previous\": \"$new\"}"
  under_load "secret rotation, round 1" roll
  set_secret "{\"secret\": \"$new\", \"secret.previous\": \"$old\"}"
  under_load "secret rotation, round 2" roll
  set_secret '{"secret.previous": ""}'
  under_load "secret rotation, round 3" roll
  [ "$(kubectl exec shop-gramme-0 -- cat /keys/secret /keys/secret.previous | base64 -w0)" = "$new" ] \
    || fail "pod 0 does not have only the new secret"
}

commit_plan() {
  quietly gramme plan commit
  quietly gramme cluster wait --for no-transfers --timeout 15m
}
members() { [ "$(fetch "$SERVICE/v1/ring" | python3 -c 'import json, sys; print(len(json.load(sys.stdin)["members"]))')" = "$1" ]; }

scale_up() {
  quietly upgrade --set replicas=5
  await_rollout
  quietly gramme plan join shop-gramme-3
  quietly gramme plan join shop-gramme-4
  commit_plan
  await 120 members 5
}

scale_down() {
  quietly gramme plan leave shop-gramme-4
  quietly gramme plan leave shop-gramme-3
  commit_plan
  quietly upgrade --set replicas=3
  quietly kubectl delete pvc data-shop-gramme-{3,4} --timeout 10m
  await_rollout
  await 120 members 3
}

scene_scaling() {
  local before
  require_release
  before=$(founder_ids)
  under_load "scaling from 3 to 5" scale_up
  under_load "scaling from 5 to 3" scale_down
  [ "$(founder_ids)" = "$before" ] || fail "scaling restarted the other pods"
}

find_replacement() { gramme cluster status 2>&1 | grep -o 'shop-gramme-1~[0-9a-z]*' >"$work/replacement"; }

replace_disk() {
  local name
  quietly kubectl delete pvc data-shop-gramme-1 --wait=false
  quietly kubectl delete pod shop-gramme-1
  await 600 find_replacement
  read -r name <"$work/replacement"
  # Longer than the DNS cache and several readiness probes.
  refused 'timed out' kubectl wait --for condition=Ready pod/shop-gramme-1 --timeout 45s
  refused 'disruption budget' evict shop-gramme-2
  refused 'shop-gramme-1 is not ready' upgrade --set "podAnnotations.update=at-$SECONDS"
  quietly gramme plan replace shop-gramme-1 "$name"
  commit_plan
  await_rollout
  await 60 evict shop-gramme-2
}

scene_lost_disk() {
  require_release
  under_load "a lost disk blocks evictions and upgrades until the node is replaced" replace_disk
}

lose_disk_and_wait() {
  quietly kubectl delete pvc data-shop-gramme-1 --wait=false
  quietly kubectl delete pod shop-gramme-1
  await 600 find_replacement
  quietly kubectl wait --for condition=Ready pod/shop-gramme-1 --timeout 15m
  await_rollout
  await 120 members 3
  await 60 evict shop-gramme-2
}

scene_self_healing() {
  install "$CHART" --set replaceAfter=10m
  under_load "a pod with a deleted volume returns to the ring by itself" lose_disk_and_wait
  uninstall
}

# Local volumes do not grow, so this covers the claims and the StatefulSet.
enlarge_volumes() {
  local i
  for i in 0 1 2; do
    quietly kubectl patch pvc "data-shop-gramme-$i" -p '{"spec": {"resources": {"requests": {"storage": "200Gi"}}}}'
  done
  quietly kubectl delete statefulset shop-gramme --cascade=orphan
  quietly upgrade --set storage.size=200Gi
  await_rollout
}

scene_storage() {
  local before
  require_release
  before=$(founder_ids)
  under_load "a larger storage.size" enlarge_volumes
  [ "$(founder_ids)" = "$before" ] || fail "changing storage.size restarted the pods"
}

is_restorable() { gramme backup status -o json | grep '"until"'; }

scene_backup() {
  require_release
  quietly gramme backup create-key /tmp/backup.key
  kubectl exec shop-gramme-0 -- cat /tmp/backup.key >"$work/backup.key"
  quietly kubectl create secret generic backup-key --from-file "$work/backup.key"
  under_load "enabling backups" roll --set backup.enabled=true,backup.location=/backup,backup.keySecret=backup-key \
    --set backup.volume.emptyDir.sizeLimit=1Gi,backup.resources.requests.memory=128Mi
  await 600 is_restorable
  quietly kubectl exec deployment/shop-gramme-backup -- gramme backup verify --from /backup --key-file /backup-key/backup.key
  say "the agent has made the cluster restorable"
  quietly gramme --yes backup stop
  quietly upgrade --set backup.enabled=false
}

scene_upgrade() {
  local i
  install "$work/old/$CHART"
  # The old nodes are ready before they are all connected, while DNS still has the addresses of earlier pods.
  for i in 0 1 2; do
    await 300 kubectl exec "shop-gramme-$i" -- gramme put --token "$(cat "$work/token")" --replace --w 3 "connected/$i" yes
  done
  refused 'self.signed certificate' fetch "$SERVICE/v1/ring"
  # With --reuse-values, the new chart sees only the values of the old one.
  under_load "upgrade from the chart and image of $OLD_RELEASE" roll
  verify_certificate
}

in_us() { kubectl exec shop-us-gramme-0 -- gramme "$@"; }
waiting_nodes() { [ "$(gramme cluster status 2>&1 | grep -c '^shop-us-gramme-.*not joined')" = "$1" ]; }

add_region() {
  install_release shop-us "$CHART" --set region.name=us,region.domain=shop-us-gramme-nodes.shop.svc.cluster.local \
    --set region.join.clusterName=shop-gramme,region.join.secretName=shop-gramme \
    --set 'region.join.seeds={shop-gramme-0.shop-gramme-nodes.shop.svc.cluster.local:7072}'
  await 600 waiting_nodes 3
  quietly in_us plan region add us --commit
  quietly kubectl rollout status statefulset/shop-us-gramme --timeout 15m
}

remove_region() {
  quietly gramme plan region remove us --commit
  quietly helm uninstall shop-us
  await 300 is_healthy
}

# Both releases are in one Kubernetes cluster, whose DNS stands in for the names that the regions share.
scene_regions() {
  local token
  install "$CHART" --set region.name=eu,region.domain=shop-gramme-nodes.shop.svc.cluster.local
  token=$(cat "$work/token")
  quietly gramme put --token "$token" regions/eu before
  under_load "adding a second region" add_region
  [ "$(in_us get --token "$token" regions/eu)" = before ] || fail "the new region lacks an earlier write"
  quietly in_us put --token "$token" regions/us after
  under_load "removing that region" remove_region
  [ "$(gramme get --token "$token" regions/us)" = after ] || fail "a write of the removed region is missing"
}
