# shellcheck shell=bash disable=SC2154 # the calling script sets the shared variables
# Installs and operates the release "shop", and runs the applications that put it under load.

readonly CHART=docker/helm/gramme SERVICE=https://shop-gramme.shop.svc:7070
installed=''

fail() {
  echo "FAILED: $*" >&2
  exit 1
}
# Replaces the function in build/lib.sh, so that a failure ends the check.
quietly() {
  "$@" >"$work/output" 2>&1 || fail "$*"$'\n'"$(tail -n 20 "$work/output")"
}
refused() { # MESSAGE COMMAND...: the command must fail with that message
  if "${@:2}" >"$work/output" 2>&1; then fail "this should have been refused: ${*:2}"; fi
  grep -q -e "$1" "$work/output" || fail "expected '$1' from ${*:2}, but got: $(cat "$work/output")"
}

gramme() { kubectl exec shop-gramme-0 -- gramme "$@"; }
secret() { kubectl get secret shop-gramme -o "go-template={{index .data \"$1\"}}"; }
set_secret() { quietly kubectl patch secret shop-gramme -p "{\"data\": $1}"; }
upgrade() { helm upgrade shop "$CHART" --reuse-values "$@"; }
pod_ids() { kubectl get pods "$@" -o 'jsonpath={.items[*].metadata.uid}'; }
founder_ids() { pod_ids shop-gramme-{0,1,2}; }
is_healthy() { [ "$(gramme cluster health)" = healthy ]; }

await_rollout() {
  quietly kubectl rollout status statefulset/shop-gramme --timeout 15m
  await 300 is_healthy
}

# Upgrades the release, and checks that every pod was replaced.
roll() { # HELM OPTIONS...
  local before id
  before=$(founder_ids)
  quietly upgrade "$@"
  await_rollout
  for id in $(founder_ids); do [[ $before != *$id* ]] || fail "a pod was not replaced"; done
}

install_release() { # NAME CHART HELM OPTIONS...
  # The default requests would not fit six pods on a small machine. The optimizing compilers of five new nodes can
  # saturate two processors for so long that requests miss their deadline.
  quietly helm install "$@" --namespace shop --create-namespace --set image.repository=localhost/gramme-check/gramme \
    --set resources.requests.cpu=200m,resources.requests.memory=512Mi \
    --set 'extraEnv[0].name=JDK_JAVA_OPTIONS,extraEnv[0].value=-XX:TieredStopAtLevel=1'
}

install() { # CHART HELM OPTIONS...
  uninstall
  install_release shop "$@"
  await_rollout
  secret ca.crt | base64 -d >"$work/ca.crt"
  gramme token create cart-service --allow read,write >"$work/token" 2>"$work/output" || fail "$(cat "$work/output")"
  # The optimizing compiler would compete with the nodes for the processors.
  coproc LOAD {
    exec "${applications[0]}" -XX:TieredStopAtLevel=1 "${applications[@]:1}" "$SERVICE" "$work/ca.crt" "$work/token" \
      2>>"$work/logs/applications.log"
  }
  read -r -t 300 _ <&"${LOAD[0]}" || fail "the applications did not start: $(cat "$work/logs/applications.log")"
  installed=$1
}

uninstall() {
  [ -n "$installed" ] || return 0
  local process=$LOAD_PID
  kill "$process"
  wait "$process" || true
  quietly helm uninstall shop
  quietly kubectl delete namespace shop --timeout 10m
  installed=''
}

require_release() { [ -n "$installed" ] || install "$CHART"; }

# Runs a command while the applications send requests. Afterwards, they verify every acknowledged write.
under_load() { # DESCRIPTION COMMAND...
  local line='' start=$SECONDS
  echo start >&"${LOAD[1]}"
  "${@:2}"
  echo stop >&"${LOAD[1]}"
  say "$1 ($((SECONDS - start)) s)"
  while read -r -t 600 line <&"${LOAD[0]}" && [ "$line" != passed ] && [ "$line" != failed ]; do echo "    $line"; done
  [ "$line" = passed ] || fail "$1"
}

save_pod_logs() {
  cp -r /var/log/pods "$work/logs/pods" || true
  kubectl get pods,pvc,events -o wide --request-timeout 20s >"$work/logs/objects.txt" 2>&1 || true
}
