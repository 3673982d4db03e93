# Computes a step of helm.sh. The input is all values of a release. The output has those of its lists and strings
# that the step changes, each in full, because Helm does not merge them.
# $plugin and $cluster are pulsar-values.yaml and cluster-values.yaml. The arguments are those of helm.sh after the release.
include "helm-entries";

def fail($message): "helm.sh: \($message)\n" | halt_error(1);

# The only values that a step can change.
def editable:
  def lists: {initContainers, extraVolumes, extraVolumeMounts};
  {
    broker: (.broker | lists + {extraEnvs} | map_values(. // [])),
    toolset: (.toolset | (lists | map_values(. // [])) + {additionalCommand: (.additionalCommand // "")})
  };

def changes_since($old):
  with_entries(.key as $pod | .value |= with_entries(select(.value != $old[$pod][.key])) | select(.value != {}));

# Replaces entries in place, so that a repeated step restarts no pod.
def put($entries):
  def id: [.name, .subPath];
  reduce $entries[] as $new (.; if any(id == ($new | id)) then map(if id == ($new | id) then $new else . end) else . + [$new] end);

def names: split(",") | map(gsub("^\\s+|\\s+$"; "") | select(. != ""));
def names_our_servlet: (.name | endswith("additionalServlets")) and (.value // "" | names | any(. == "ack-recovery"));

# Takes the values of a pod, and gives the entry that sets this setting of Pulsar, or null. The prefix wins, then extraEnvs.
def entry($setting):
  [(variable($setting), $setting) as $name
    | ((.extraEnvs // [])[] | select(.name == $name)),
      (.configData[$name] | select(. != null and . != "") | {$name, value: ., inConfigData: true})][0];

def text: .value // fail("\(.name) must have a value instead of valueFrom");
def reference: "$(\(.name))";

def others: names - ["ack-recovery", "$(additionalServlets)", "$(PULSAR_PREFIX_additionalServlets)"];

# Kubernetes resolves a reference at each start, so the operator's later changes of configData apply.
def add_servlet:
  (.extraEnvs |= map(select(names_our_servlet and (.value | others) == [] | not)) | entry("additionalServlets")) as $own
  | ($own | if . == null then [] elif .inConfigData or .name != variable("additionalServlets") then [reference] else text | names end)
    as $names
  | .extraEnvs |= put([{name: variable("additionalServlets"), value: ($names - ["ack-recovery"] + ["ack-recovery"] | join(","))}]);

def remove_servlet:
  .extraEnvs |= map(
    if names_our_servlet then
      .value |= (others | join(","))
      | select(.value != "")
    else . end);

def default_of($setting): $plugin.broker.extraEnvs[] | select(.name == variable($setting));
def add_default($setting): if entry($setting) then . else .extraEnvs += [default_of($setting)] end;

# Our entry would hide a folder that the operator has set since the installation.
def add_folder:
  (.extraEnvs -= [default_of("additionalServletDirectory")]) as $without
  | if any(.initContainers[]; is_ours) and ($without | entry("additionalServletDirectory")) then $without
    else add_default("additionalServletDirectory") end;

# The two folders stay if the operator's own servlets or volumes need them.
def remove_folders:
  (.extraEnvs -= [default_of("additionalServletDirectory")]) as $without
  | if entry("additionalServlets") and ($without | entry("additionalServletDirectory") | not) then . else $without end
  | if any(.extraVolumeMounts[]; .mountPath == "/pulsar/unpacked") then . else .extraEnvs -= [default_of("narExtractionDirectory")] end;

def is_stock_provider:
  .value // "" | test("^org\\.apache\\.pulsar\\..*\\.(MLPendingAckStore|MLTransactionMetadataStore|TopicTransactionBuffer)Provider$");

# Each provider works without the others, so an installation keeps its choice of them.
def add_providers:
  ($plugin.broker.extraEnvs | map(select(is_our_provider))) as $providers
  | if any(.extraEnvs[]; is_our_provider) then .
    else
      (.extraEnvs[].name | select(IN($providers[].name)) | fail("broker.extraEnvs sets \(.), which the plug-in needs: delete that entry"))
      // (entry($providers[].name | ltrimstr(variable(""))) | values | select(is_stock_provider | not)
        | fail("the broker's \(.name) names another provider, which the plug-in would replace: delete that entry if you want that"))
      // (.extraEnvs += $providers)
    end;

# An init container keeps what the operator has given it, such as resources or a securityContext.
def add_files($ours; $image; $servlets):
  .initContainers |= (
    . as $old
    | put($ours.initContainers | map(.name as $name | . + ($old | map(select(.name == $name))[0]) + {$image, command, volumeMounts})))
  | .extraVolumes |= put($ours.extraVolumes)
  | [.extraVolumeMounts[] | select(is_ours | not) | .mountPath] as $taken
  | .extraVolumeMounts |= put($ours.extraVolumeMounts | map(
      if .subPath == "servlet.nar" then .mountPath = $servlets + "/ack-recovery.nar" else . end
      | select(.mountPath | IN($taken[]) | not)));

def remove_files: (.initContainers, .extraVolumes, .extraVolumeMounts) |= map(select(is_ours | not));

# The operator may have added other extensions to the line of customCommandFactories.
def remove_command:
  .additionalCommand |= (
    gsub("printf '[^']*' customCommandFactories=(?<list>[^ ]*ack-recovery[^ ]*) >> conf/client.conf;(?<space> ?)";
      (.list | names - ["ack-recovery"] | join(",")) as $others
      | if $others == "" then "" else "printf '\\n%s\\n' customCommandFactories=\($others) >> conf/client.conf;\(.space)" end)
    | gsub("printf '[^']*' '[^']*/ack-recovery-tools.sh\"' >> conf/pulsar_tools_env.sh; ?"; "")
    | gsub("\\w*customCommandFactories=\\$\\w+,ack-recovery; ?"; ""));

# The chart applies configData after this command, so a list of extensions there must get our name too.
def add_command:
  def prepend($command): .additionalCommand |= ([$command, select(. != "")] | join(" "));
  entry("customCommandFactories") as $own
  | if $own and (.additionalCommand | contains("\($own.name)=$") | not) then prepend("\($own.name)=$\($own.name),ack-recovery;") else . end
  | if .additionalCommand | contains("ack-recovery-tools.sh") then . else prepend($plugin.toolset.additionalCommand) end
  # In client.conf, the last line wins.
  | if [.additionalCommand | scan("customCommandFactories=[^$][^ ]*")][-1] // "ack-recovery" | contains("ack-recovery") then .
    else fail("toolset.additionalCommand sets customCommandFactories: move that list to toolset.configData.PULSAR_PREFIX_customCommandFactories") end;

# The kubelet would not start our containers in a pod that runs as root.
def allow_root($defaults):
  if (.securityContext.runAsUser // $defaults.runAsUser) == 0
  then .initContainers |= map(if is_ours and .securityContext.runAsUser == null then del(.securityContext.runAsNonRoot) else . end)
  else . end;

def install($plugin_image; $tools_image):
  .podSecurityContext as $defaults
  | .broker |= (add_providers | add_folder | add_servlet | add_default("narExtractionDirectory"))
  | (.broker | entry("additionalServletDirectory") | text | rtrimstr("/")
      | if startswith("/") then . else "/pulsar/" + ltrimstr("./") end) as $servlets
  | .broker |= add_files($plugin.broker; $plugin_image; $servlets)
  | .toolset |= (add_files($plugin.toolset; $tools_image; $servlets) | add_command)
  | (.broker, .toolset) |= allow_root($defaults);

def remove:
  .toolset |= (remove_files | remove_command)
  | .broker |= (
      any(.extraEnvs[]; is_our_provider or names_our_servlet) as $installed
      | remove_files
      | .extraEnvs |= map(select(is_our_setting | not))
      | if $installed then remove_servlet | remove_folders else . end);

def apply($settings):
  reduce $settings[] as $setting (.;
    ([$setting | capture("^(?<name>ackRecovery[A-Za-z0-9]+)(=(?<value>.*)|-)$")][0]
      // fail("'\($setting | sub("=.*"; "=..."; "p"))' is neither ackRecoveryNAME=VALUE nor ackRecoveryNAME-")
      | .name |= variable(.)) as $entry
    | .broker.extraEnvs |= if $entry.value then put([$entry]) else map(select(.name != $entry.name)) end);

def require_plugin:
  if any(.broker.initContainers[]; is_ours) then . else fail("the release does not have the plug-in: install it first") end;

# Pods without the plug-in's files read configData too, and could not start.
def require_clean_config:
  (.broker.configData // {} | to_entries[]
    | {name: .key, value: (.value | tostring)}
    | select(is_our_provider or names_our_servlet)
    | fail("broker.configData.\(.name) names the plug-in: move that setting to broker.extraEnvs"))
  // .;

$ARGS.positional as $arguments
| editable as $old
| . * $old
| require_clean_config
| if $arguments[0] == "install" then install($arguments[1]; $arguments[2]) | apply($arguments[3:])
  elif $arguments[0] == "set" then require_plugin | apply($arguments[1:])
  elif $arguments[0] == "cluster" then
    require_plugin
    | reduce ($cluster.broker | keys[]) as $list (.; .broker[$list] |= put($cluster.broker[$list]))
    | apply($arguments[1:])
  elif $arguments[0] == "remove" then remove
  else fail("unknown step '\($arguments[0])'")
  end
| editable
| changes_since($old)
