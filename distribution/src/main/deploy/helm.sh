#!/usr/bin/env bash
# Adds Ack Recovery to a release of the chart apache/pulsar, changes it, or removes it. See docs/kubernetes.md.
# It keeps no state: helm.jq computes each step from the release's current values, and Helm reuses all others.
# shellcheck disable=SC2016 # The variables in single quotes are those of jq.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
chart=${CHART:-apache/pulsar}
kubectl=(kubectl ${HELM_KUBECONTEXT:+--context "$HELM_KUBECONTEXT"})
# The oldest supported release of each line. A test compares this with the plug-in's own list.
oldest_pulsar='4.0.8, 4.2.4 or 5.0.0'
# Kubernetes repeats a failed pull or mount several times within this time.
obstacle_seconds=60
# Longer than the chart's init containers wait for other servers.
pod_minutes=15

usage() {
  cat <<'END'
Usage: helm.sh RELEASE install PLUGIN_IMAGE FULL_IMAGE [SETTING...]   installs or upgrades the plug-in
       helm.sh RELEASE set SETTING...
       helm.sh RELEASE cluster [SETTING...]   lets the brokers form a cluster, see docs/cluster.md
       helm.sh RELEASE remove                 audit first, see docs/kubernetes.md
       helm.sh RELEASE status                 shows which pods have the plug-in
       helm.sh RELEASE history                shows which revisions have it
A SETTING is ackRecoveryNAME=VALUE, or ackRecoveryNAME- to delete it.
CHART names the chart, by default apache/pulsar. HELM_NAMESPACE and HELM_KUBECONTEXT apply as in Helm.
END
}

fail() {
  echo "helm.sh: $*" >&2
  exit 1
}

# Takes the reason, and then lines of details.
refuse() {
  echo "helm.sh: $1. Nothing was changed." >&2
  [ $# = 1 ] || printf '%s\n' "${@:2}" >&2
  exit 1
}

kube() {
  "${kubectl[@]}" --namespace "$namespace" "$@"
}

# Prints a command for the operator to copy.
quoted() {
  jq --null-input --raw-output '"  " + ($ARGS.positional | map(if test("^[\\w./:=@,-]+$") then . else @sh end) | join(" "))' \
    --args -- "$@"
}

# Filters errors. The API server quotes a value that it refuses, and that can be a whole object with its secrets.
without_values() {
  sed -E '/^Warning: /d; s/((Invalid|Unsupported|Duplicate) value: ).*(: [^:]*)$/\1(hidden)\3/; t
    s/((Invalid|Unsupported|Duplicate) value: ).*/\1(hidden)/'
}

# Takes an expression with the functions of helm-checks.jq. Each array NAME.json of the scratch folder is its variable $NAME.
check() {
  local file name variables=() program=$1
  for file in "$scratch"/facts/*.json; do
    name=${file##*/}
    name=${name%.json}
    variables+=(--slurpfile "$name" "$file")
    program="\$${name}[0] as \$$name | $program"
  done
  jq --null-input --raw-output --compact-output -L "$here" "${variables[@]}" "${@:2}" "include \"helm-checks\"; $program"
}

# Takes a name, and stores its input as a variable of "check".
fact() {
  cat >"$scratch/$1.new"
  mv "$scratch/$1.new" "$scratch/facts/$1.json"
}

# Joins objects and lists of objects.
as_array() {
  jq --slurp 'map(.items // [.] | .[])'
}

# Takes a YAML file. Helm converts it, so that no further program is needed.
as_json() {
  mkdir -p "$scratch/json/templates"
  printf '%s\n' 'apiVersion: v2' 'name: json' 'version: 1.0.0' >"$scratch/json/Chart.yaml"
  echo '{{ toJson .Values }}' >"$scratch/json/templates/values.yaml"
  helm template "$scratch/json" --values "$1" | grep '^{'
}

# Filters a manifest. The chart's jobs run only at an installation, and secrets and subcharts can have random values.
# The chart takes podManagementPolicy from the running StatefulSet.
repeatable() {
  awk 'function flush() { if (!omit) printf "%s", object; object = ""; omit = 0 }
    /^---/ { flush(); next }
    /^# Source: pulsar\/charts\/|^kind: (Job|Secret)$/ { omit = 1 }
    NF && !/^#|^  podManagementPolicy:/ { object = object $0 "\n" }
    END { flush() }'
}

# Converts a manifest into the objects that Helm sends.
as_objects() {
  "${kubectl[@]}" label --local --overwrite --filename - app.kubernetes.io/managed-by=Helm --output json | as_array |
    jq -L "$here" --argjson release "$metadata" 'include "helm-checks"; map(as_sent($release.name; $release.namespace))'
}

as_list() {
  check "{apiVersion: \"v1\", kind: \"List\", items: \$$1}"
}

live_objects() {
  as_list deployed | "${kubectl[@]}" get --filename - --ignore-not-found --output json | as_array
}

# Sends the planned objects as Helm would, in a dry run. So the answers have all defaults, and the changes of webhooks.
dry_run() {
  if $server_side; then
    as_list planned |
      "${kubectl[@]}" apply --server-side --field-manager helm --force-conflicts --dry-run=server --filename - --output json
  else
    mkdir "$scratch/patches"
    check '$planned | patches($deployed; $live)' | (cd "$scratch/patches" && split -a 3 -l 1) || return
    find "$scratch/patches" -type f -print0 >"$scratch/patch-files"
    xargs -0 -P 8 -I {} sh -c '"$@" --filename "$0" --patch-file "$0" >"$0.answer"' {} \
      "${kubectl[@]}" patch --type strategic --dry-run=server --output json <"$scratch/patch-files" || return
    find "$scratch/patches" -name '*.answer' -exec cat {} +
  fi
}

require_same_chart() {
  local offered deployed rendered
  # Helm ignores --version for a chart in a folder or a file.
  offered=$(helm show chart "$chart" --version "$version" | sed -n 's/^version: //p')
  [ "$offered" = "$version" ] || refuse "$release has the chart $version, but $chart is $offered"
  deployed=$(repeatable <"$scratch/manifest")
  rendered=$("${upgrade[@]}" --dry-run=server --output json | jq -r .manifest | repeatable)
  [ "$deployed" = "$rendered" ] ||
    refuse "$chart renders other objects than $release has, as after a post-renderer or a patch of the chart" \
      'See docs/kubernetes.md#your-own-upgrades.'
}

# Completes changes.json, and leaves the facts "planned" and "predicted".
predict() {
  local job
  as_objects <"$scratch/manifest" | fact deployed
  live_objects | fact live
  job=$(check '[$live[] | select(.kind == "Job" and .status.active > 0).metadata.name][0] // ""')
  [ -z "$job" ] || refuse "Helm would delete the job $job, which is still running" 'Wait for it, and repeat this step:' \
    "$(quoted "${kubectl[@]}" --namespace "$namespace" wait --for condition=complete --timeout 30m "job/$job")"
  check '$changes * ($deployed | kept_restarts($live; $values; $ssa))' --argjson ssa "$server_side" | fact changes
  "${upgrade[@]}" --values "$scratch/facts/changes.json" --dry-run=server --output json | jq -r .manifest | as_objects | fact rendered
  check '$deployed | plan($rendered; $values)' | fact planned
  dry_run 2>"$scratch/error" | as_array | fact predicted ||
    refuse "the API server would refuse the upgrade" "$(without_values <"$scratch/error")" \
      'Correct that, and repeat this step. See docs/kubernetes.md#if-the-script-refuses.'
}

refuse_strays() {
  local name patch cures=()
  check '$effects | group_by(.name)[] | "\(.[0].name) \(map(.stray) | deletion | tojson)"' >"$scratch/strays"
  while read -r name patch; do
    cures+=("$(quoted "${kubectl[@]}" --namespace "$namespace" patch statefulset "$name" --patch "$patch")")
  done <"$scratch/strays"
  refuse 'Helm would delete or replace entries that are not in the release' "$(check '"  " + $effects[].text')" \
    'Add them to your values. Or delete them, which restarts those pods:' "${cures[@]}" \
    'Then repeat this step. See docs/kubernetes.md#if-the-script-refuses.'
}

require_no_side_effects() {
  local setting cure=("${upgrade[@]}") effect='This gives the release those numbers of pods'
  live_objects | fact later
  check '$planned | side_effects($deployed; $predicted; $live; $later; $values)' | fact effects
  [ "$(check '$effects | length')" != 0 ] || return 0
  [ "$(check 'all($effects[]; .stray)')" = false ] || refuse_strays
  check '$effects | map(select(.stray | not))' | fact effects
  for setting in $(check '$effects[].set | values'); do
    cure+=(--set "$setting")
  done
  # The same marks of restarts must survive the cure.
  for setting in $(check '$changes | paths(strings) as $path | select($path[-1] == restarted_at)
    | ($path | map(gsub("\\."; "\\.")) | join(".")) + "=" + getpath($path)'); do
    cure+=(--set-string "$setting")
  done
  if [ "$(check 'all($effects[]; .set)')" = false ]; then
    effect='This keeps the numbers of pods, and UNDOES the other changes. To keep one, add its value with --set or --values'
  fi
  refuse 'the live objects differ from the release, so Helm would change more than the plug-in' "$(check '"  " + $effects[].text')" \
    "$effect:" "$(quoted "${cure[@]}")" 'Then repeat this step. See docs/kubernetes.md#if-the-script-refuses.'
}

# Takes an image. A tag can be anything, so a running broker is asked first. "bin/pulsar version" would start a second JVM in it.
pulsar_version() {
  local pod container number='[0-9]+\.[0-9]+\.[0-9]+(-M[0-9]+|-preview\.[0-9]+)?'
  read -r pod container < <(check '$pods[] | .metadata.name as $pod | .spec.containers[] as $container
    | select($container.image == $image and any(.status.containerStatuses[]?; .name == $container.name and .state.running))
    | "\($pod) \($container.name)"' --arg image "$1") || true
  {
    [ -z "$pod" ] || kube exec "$pod" --container "$container" -- ls lib 2>/dev/null |
      sed -nE "s/^(org\.apache\.pulsar-)?pulsar-broker-($number).*\.jar$/\2/p" || true
    sed -nE "s,^[^@]*:v?($number)[^/]*$,\1,p" <<<"$1"
  } | sed -n 1p
}

require_supported_pulsar() {
  local image pulsar instead key reason
  image=$(check '($predicted + $live)[] | select(place($values).path == ["broker"])
    | .metadata.name as $name | .spec.template.spec.containers[] | select(.name == $name).image' | sed -n 1p)
  pulsar=$(pulsar_version "$image")
  if [ -z "$pulsar" ]; then
    echo "Not checked: the version of Pulsar. No running broker shows it, and neither does the name $image."
    return
  fi
  instead=$(check '[$pulsar | supported_instead($oldest)] | if . == [] then "supported" else .[0] end' \
    --arg pulsar "$pulsar" --arg oldest "$oldest_pulsar")
  [ "$instead" != supported ] || return 0
  reason="the brokers' image $image has Pulsar $pulsar, but Ack Recovery needs $oldest_pulsar, or a later patch release"
  [ -n "$instead" ] || refuse "$reason" 'Use a later release of Ack Recovery. See docs/install.md#tested-versions.'
  key=$(check 'if $values.images.broker.tag then "images.broker.tag" else "defaultPulsarImageTag" end')
  refuse "$reason" "Upgrade Pulsar first. With Apache's tags, this does it, and restarts the pods that have that image:" \
    "$(quoted "${upgrade[@]}" --set-string "$key=$instead")" 'Wait until they are ready, and repeat this step. See docs/install.md#tested-versions.'
}

# A StatefulSet deletes a pod before it learns that the new one is refused.
require_admitted_pods() {
  local name names
  if [ "$(kube auth can-i create pods 2>/dev/null)" = no ]; then
    echo "Not checked: whether the API server admits the new pods. That needs the right to create pods in $namespace."
    return
  fi
  names=$(check '$predicted[] | select(has_plugin($values) and .spec.replicas > 0).metadata.name')
  for name in $names; do
    check '$predicted[] | select(.kind == "StatefulSet" and .metadata.name == $name) | new_pod' --arg name "$name" >"$scratch/pod.json"
    kube create --dry-run=server --filename - <"$scratch/pod.json" >/dev/null 2>"$scratch/error" ||
      [ "$(check '$error | fits_quota($pods | map(select(.metadata.ownerReferences[0].name == $name)))' \
        --arg name "$name" --rawfile error "$scratch/error")" = true ] ||
      refuse "the API server would refuse the new pods of $name" "$(without_values <"$scratch/error")" \
        'Change that policy or your values, and repeat this step. See docs/kubernetes.md#if-the-script-refuses.'
  done
}

change() {
  local status plugin cluster
  status=$(jq -r .status <<<"$metadata")
  # After a failure, the last revision's values are not those that Helm would reuse.
  [ "$status" = deployed ] ||
    refuse "the last revision of $release is $status" 'See docs/kubernetes.md#if-the-last-revision-has-failed.'
  plugin=$(as_json "$here/pulsar-values.yaml")
  cluster=$(as_json "$here/cluster-values.yaml")
  fact values <<<"$values"
  jq -L "$here" --argjson plugin "$plugin" --argjson cluster "$cluster" --from-file "$here/helm.jq" --args "$@" <<<"$values" | fact changes
  if [ "$(check '$changes')" = '{}' ]; then
    echo "The release needs no change."
    return
  fi
  helm get manifest "$release" >"$scratch/manifest"
  require_same_chart
  predict
  [ "$(check 'any($planned[]; place($values).path == ["broker"])')" = true ] || refuse "$release has no StatefulSet of brokers"
  # First, because the cure of another refusal is an upgrade too.
  require_no_side_effects
  kube get pods --selector "$selector" --output json | as_array | fact pods
  [ "$1" = remove ] || require_supported_pulsar
  require_admitted_pods
  # The chart's hooks serve a change of its version. They would run pods that no check has seen.
  "${upgrade[@]}" --values "$scratch/facts/changes.json" --no-hooks >/dev/null 2>"$scratch/error" ||
    fail "the upgrade has failed: see docs/kubernetes.md#if-the-last-revision-has-failed"$'\n'"$(without_values <"$scratch/error")"
}

# Takes the reason, and then lines of details.
give_up() {
  show_pods
  fail "the release is changed, but $1"$'\n'"$(printf '%s\n' "${@:2}" 'See docs/kubernetes.md#if-a-broker-does-not-start.')"
}

# Takes an obstacle of helm-rollout.jq.
report() {
  local words advice='This shows more:'
  read -r -a words < <(jq -r '.cure // .look | join(" ")' <<<"$1")
  [ "$(jq 'has("cure")' <<<"$1")" = false ] || advice='Delete it, and repeat this step:'
  give_up 'its rollout cannot go on' "  $(jq -r .reason <<<"$1" | without_values)" "$advice" \
    "$(quoted "${kubectl[@]}" --namespace "$namespace" "${words[@]}")"
}

await_pods() {
  local waiting progress shown='' obstacle outdated unhindered=$SECONDS advanced=$SECONDS
  while :; do
    waiting=$({
      kube get statefulsets,pods --selector "$selector" --output json || exit
      kube get events --output json 2>/dev/null || true
    } | as_array | jq --from-file "$here/helm-rollout.jq") || waiting='[{"progress": "The API server does not answer"}]'
    [ "$waiting" != '[]' ] || break
    progress=$(jq -r 'map(.progress) | join(", ")' <<<"$waiting")
    if [ "$progress" != "$shown" ]; then
      echo "$progress"
      shown=$progress advanced=$SECONDS
    fi
    obstacle=$(jq -c 'map(.obstacle | values) | max_by(.certain) // empty' <<<"$waiting")
    if [ -z "$obstacle" ]; then
      unhindered=$SECONDS
    elif [ "$(jq .certain <<<"$obstacle")" = true ] || [ $((SECONDS - unhindered)) -ge $obstacle_seconds ]; then
      report "$obstacle"
    fi
    [ $((SECONDS - advanced)) -lt $((pod_minutes * 60)) ] ||
      give_up "no pod has become ready for $pod_minutes minutes" "$(jq -r '"  " + .[].warnings[]?' <<<"$waiting")"
    sleep 5
  done
  outdated=$(kube get statefulsets --selector "$selector" --output json | jq -r '[.items[]
    | select(.status.observedGeneration < .metadata.generation or (.status.updatedReplicas // 0) < .spec.replicas)
    | .metadata.name] | join(" and ")')
  if [ -n "$outdated" ]; then
    show_pods
    fail "the release is changed, but the update strategy of $outdated keeps old pods: replace them as you usually do, and repeat this step"
  fi
}

show_pods() {
  kube get pods --selector "$selector" --output json | jq -r --argjson broker "$(jq .broker.component <<<"$values")" '
    .items[]
    | (.spec.initContainers // [] | map(select(.name == "ack-recovery"))[0].image) as $image
    | (.metadata.labels.component != $broker or any(.spec.containers[].env[]?.value // ""; startswith("io.ackrecovery."))) as $on
    | .metadata.name + ": "
      + (if any(.status.conditions[]?; .type == "Ready" and .status == "True") then "ready, " else "NOT READY, " end)
      + (if $image == null then "no plug-in" elif $on then $image else "\($image), but OFF: no provider is set" end)'
}

show_settings() {
  helm get values "$release" --output json | jq -r '
    .broker.extraEnvs[]? | select(.name | startswith("PULSAR_PREFIX_ackRecovery"))
    | (.name | ltrimstr("PULSAR_PREFIX_")) + "=" + (if .name | test("Password") then "(hidden)" else .value // "(valueFrom)" end)'
}

show_history() {
  local revision status
  helm history "$release" --output json | jq -r '.[] | "\(.revision) \(.status)"' | while read -r revision status; do
    helm get values "$release" --revision "$revision" --all --output json | jq -r --arg revision "$revision" --arg status "$status" '
      "revision \($revision): \(.bookkeeper.replicaCount) bookies, "
      + ((.broker.initContainers[]? | select(.name == "ack-recovery") | .image) // "no plug-in") + ", " + $status'
  done
}

case ${2:-}:$# in
  install:[23] | set:2) usage >&2 && exit 2 ;;
  install:* | set:* | cluster:* | remove:2 | status:2 | history:2) ;;
  *) usage >&2 && exit 2 ;;
esac
for program in helm kubectl jq; do
  command -v "$program" >/dev/null || fail "no '$program' on the PATH"
done
release=$1
shift
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/facts"

metadata=$(helm get metadata "$release" --output json)
[ "$(jq -r .chart <<<"$metadata")" = pulsar ] || fail "$release is not a release of the chart pulsar"
values=$(helm get values "$release" --all --output json)
namespace=$(jq -r '.namespace // ""' <<<"$values")
namespace=${namespace:-$(jq -r .namespace <<<"$metadata")}
selector="release=$release,component in ($(jq -r '.broker.component + "," + .toolset.component' <<<"$values"))"
version=$(jq -r .version <<<"$metadata")
upgrade=(helm upgrade "$release" "$chart" --version "$version" --namespace "$(jq -r .namespace <<<"$metadata")"
  ${HELM_KUBECONTEXT:+--kube-context "$HELM_KUBECONTEXT"} --reuse-values --history-max 0)
# Helm 4 keeps the method of the last revision. It would fail halfway at a field that kubectl has changed, so it must force them.
server_side=$(jq '.applyMethod == "ssa"' <<<"$metadata")
! $server_side || upgrade+=(--force-conflicts)

case $1 in
  history) show_history ;;
  status) show_pods; show_settings ;;
  *) change "$@"; await_pods; show_pods; show_settings ;;
esac
