# The checks of helm.sh before an upgrade. Each input and argument in the plural is an array of Kubernetes objects:
#   deployed   the manifest of the release
#   planned    what the upgrade would send
#   live       what the API server has
#   predicted  its answers to a dry run of the planned objects
include "helm-entries";

def restarted_at: "kubectl.kubernetes.io/restartedAt";
def title: "\(.kind)/\(.metadata.name)";

# The API server drops the namespace of an object that has none.
def find($object):
  map(select(title == ($object | title) and (.metadata.namespace | . == null or . == $object.metadata.namespace)))[0];

# Takes the values. Gives the place in them of each StatefulSet, by its label "component".
def places:
  [(to_entries[] | select(.value | objects | .component and .replicaCount) | {key: .value.component, value: {path: [.key], count: "replicaCount"}}),
    {key: "\(.oxia.component)-server", value: {path: ["oxia", "server"], count: "replicas"}}]
  | from_entries;

def place($values): if .kind == "StatefulSet" then ($values | places)[.metadata.labels.component // ""] else null end;
def has_plugin($values): place($values).path | IN(["broker"], ["toolset"]);

# Takes an object of a manifest, and adds what Helm adds.
def as_sent($release; $namespace):
  .metadata.namespace //= $namespace
  | .metadata.annotations += {"meta.helm.sh/release-name": $release, "meta.helm.sh/release-namespace": $namespace};

# The chart's pods have "annotations: null" by default. Helm's patch then deletes the mark of "kubectl rollout restart", which
# restarts the pods again. Takes the deployed objects, and gives the values that keep each such mark.
def kept_restarts($live; $values; $server_side):
  reduce (.[] | select(place($values) and (has_plugin($values) | not))) as $set ({};
    ($live | find($set).spec.template.metadata.annotations[restarted_at]) as $mark
    | $set.spec.template.metadata.annotations as $sent
    | if $mark and (if $sent == null then $server_side | not else ($sent[restarted_at] // $mark) != $mark end)
      then setpath(($set | place($values).path) + ["annotations", restarted_at]; $mark)
      else . end);

# Takes the deployed objects. A step changes only the chart's StatefulSets, and other objects can render with random values.
# The jobs run only at an installation.
def plan($rendered; $values): map(select(.kind != "Job") | . as $object | if place($values) then $rendered | find($object) else . end);

# Without server-side apply, Helm does not compare a custom resource with the live one.
def is_built_in:
  .apiVersion | test("^([^.]*|(rbac\\.authorization|networking|storage|scheduling|admissionregistration)\\.k8s\\.io/.*)$");

# Takes the planned objects, and gives Helm's three-way patches. It leaves out those that cannot change anything.
def patches($deployed; $live):
  def deleting($old; $list; $key):
    if .[$list] == null then .
    else .[$list] += (([$old[$list][]?[$key]] - [.[$list][][$key]]) | map({($key): ., "$patch": "delete"})) end;
  .[]
  | . as $object
  | select(is_built_in and ($live | find($object) | . != null and . * $object != .))
  | ($deployed | find($object).spec.template.spec) as $old
  | if .kind != "StatefulSet" then .
    else .spec.template.spec |= (
      deleting($old; "initContainers"; "name")
      | deleting($old; "volumes"; "name")
      | .containers[0] |= (deleting($old.containers[0]; "env"; "name") | deleting($old.containers[0]; "volumeMounts"; "mountPath")))
    end;

def content: del(.status, .metadata.managedFields, .metadata.resourceVersion, .metadata.generation);

# An object without the plug-in. Lists of named entries become maps.
def comparable:
  if .kind == "Secret" then .data += (.stringData // {} | map_values(@base64)) | del(.stringData) else . end
  | walk(
      if type == "array" and all(type == "object" and (.name | type) == "string")
      then map(select(is_ours or is_our_setting | not) | {key: (.mountPath // .name), value: .}) | from_entries
      else . end);

def differences($a; $b):
  if $a == $b then empty
  elif [$a, $b] | all(type == "object" or . == null) then
    ([$a, $b | values | keys[]] | unique[]) as $key | [$key] + differences($a[$key]; $b[$key])
  else [] end;

def at($path): reduce $path[] as $key (.; if type == "object" then .[$key] else null end);

# A null in a manifest resets all fields below it.
def mentions($path):
  type != "object" or $path == [] or ($path[0] as $key | has($key) and (.[$key] | mentions($path[1:])));

# Takes a path in a StatefulSet. Gives the path of the entry that it is in, if a step can change that list.
def entry_path:
  if .[:3] != ["spec", "template", "spec"] then null
  elif .[3] | IN("initContainers", "volumes") then .[:5]
  elif .[3] == "containers" and (.[5] | IN("env", "volumeMounts")) then .[:7]
  else null end;

# Takes such paths, and gives the patch that deletes their entries.
def deletion:
  def entries($list; $key): map(select(.[-2] == $list) | {($key): .[-1], "$patch": "delete"}) | if . == [] then {} else {($list): .} end;
  {spec: {template: {spec: (
    entries("initContainers"; "name") + entries("volumes"; "name")
    + (map(select(length == 7)) | if . == [] then {}
      else {containers: [{name: .[0][4]} + entries("env"; "name") + entries("volumeMounts"; "mountPath")]} end))}}};

# Takes the planned objects, and gives what the upgrade would change besides the plug-in. Controllers write at any time, so $earlier
# and $later are the live objects around the dry run. Only the numbers of pods are shown, because any other value can be a secret.
# An entry that kubectl has added is a "stray": only this step would touch it, so a plain upgrade is no cure.
def side_effects($deployed; $predicted; $earlier; $later; $values):
  [.[]
    | . as $object
    | [$later, $predicted, $earlier, $deployed, [.] | find($object) | content] as $versions
    | if $versions[0] == null then {text: "\(title) is missing, and would be created"}
      elif $versions[1] | . == null or . == $versions[0] then empty
      else
        (($versions | map(comparable)) as [$live, $result, $before, $old, $new]
          | differences($live; $result) as $path
          | select(($before | at($path)) != ($result | at($path)))
          # What the API server or a webhook adds to any update is not Helm's change.
          | select(($result | at($path)) == null or ($new | mentions($path)))
          | select(has_plugin($values)
              and ($path[-1] == restarted_at or ([$old, $live, $new | at($path)] | .[0] == .[1] and .[0] != .[2])) | not)
          | ($path | entry_path) as $entry
          | if has_plugin($values) and $entry and ($live | at($entry)) and ($old | at($entry)) == null then
              {text: "\(title) has \($entry[-1]) in \($entry[-2])", name: .metadata.name, stray: $entry}
            elif $path == ["spec", "replicas"] then
              {text: "\(title) would go from \($live.spec.replicas) to \($result.spec.replicas) pods"}
              + (place($values) | if . then {set: "\(.path + [.count] | join("."))=\($live.spec.replicas)"} else {} end)
            else {text: "\(title) would \(if $result | at($path) == null then "lose" else "get another" end) \($path | join("."))"} end)
      end]
  | unique;

# Takes a StatefulSet, and gives a pod as its controller would create it.
def new_pod: {
  apiVersion: "v1",
  kind: "Pod",
  metadata: (.spec.template.metadata + {
    generateName: "\(.metadata.name)-",
    ownerReferences: [{apiVersion, kind, name: .metadata.name, uid: .metadata.uid, controller: true}]
  }),
  spec: .spec.template.spec
};

def amount:
  capture("^(?<number>[0-9.]+(e[0-9]+)?)(?<unit>[A-Za-z]*)$")
  | (.number | tonumber) * (.unit as $unit | if $unit == "" then 1 elif $unit == "m" then 0.001
      else pow(if $unit | endswith("i") then 1024 else 1000 end; " KMGTPE" | index($unit[:1] | ascii_upcase)) end);

# Takes a pod, and gives its share of a quota such as "limits.cpu".
def share($quota):
  ($quota | capture("^((?<kind>limits|requests)\\.)?(?<name>.*)$")) as {$kind, $name}
  | def own: .resources[$kind // "requests"][$name] // "0" | amount;
  if $quota | IN("pods", "count/pods") then 1
  else .spec | [([.containers[], (.initContainers[]? | select(.restartPolicy == "Always")) | own] | add), (.initContainers[]? | own)] | max end;

# Takes the API server's refusal. A dry run counts a pod on top of the old ones, but a rollout deletes each old pod first.
def fits_quota($pods):
  def amounts: split(",") | map(split("=") | {key: .[0], value: (.[1] | amount)}) | from_entries;
  [capture("exceeded quota: [^,]*, requested: (?<new>\\S+), used: (?<used>\\S+), limited: (?<limit>\\S+)") | map_values(amounts)][0] as $quota
  | $quota != null and $pods != [] and all($quota.new | keys[];
      . as $name | $quota.used[$name] + ($pods | map($quota.new[$name] - share($name)) | add) <= $quota.limit[$name] + 1e-6);

# Takes a version of Pulsar. Gives nothing if it is supported, else the next version that is, or "" if there is none.
# The text $oldest names the oldest supported release of each line. A milestone comes before its release.
def supported_instead($oldest):
  def rank: split("-") | (.[0] | split(".") | map(tonumber)) + [length == 1];
  rank as $version
  | [$oldest | scan("[0-9.]+")]
  | select(any(.[] | rank; .[:2] == $version[:2] and . <= $version) | not)
  | map(select(rank > $version))[0] // "";
