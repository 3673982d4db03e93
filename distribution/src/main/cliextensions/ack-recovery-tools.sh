# shellcheck shell=bash
# Lets every user of a host run pulsar-admin with Ack Recovery's extension. Add this line to conf/pulsar_tools_env.sh:
#   source "$PULSAR_HOME/cliextensions/ack-recovery-tools.sh"
#
# Pulsar unpacks extensions into one folder that its first user owns, and logs that to standard output. This script
# gives each user a folder, and has the extension unpacked before the command runs. It prints nothing.

# Prints a folder that only this user can write to. Pulsar's scripts cannot pass on a path with spaces.
ack_recovery_folder() {
  local parent folder
  for parent in "${TMPDIR:-}" /tmp /var/tmp "${HOME:-}"; do
    [[ $parent == /* && $parent != *[[:space:]]* ]] || continue
    # The second name serves if another user has the first.
    for folder in "$parent/pulsar-tools-$UID"{,-2}; do
      mkdir -m 700 "$folder" 2>/dev/null || true
      if [[ -d $folder && ! -L $folder && -O $folder && -w $folder ]]; then
        echo "$folder"
        return 0
      fi
    done
  done
  return 1
}

# Takes the folder. Deletes a copy whose files a cleaner of /tmp has removed, because Pulsar would fail on it.
ack_recovery_is_unpacked() {
  local copy
  for copy in "$1"/pulsar-nar/ack-recovery-pulsar-admin.nar-unpacked/*; do
    [[ -d $copy && $copy != *.tmp ]] || continue
    if [[ -f $copy/META-INF/services/command_factory.yml ]] &&
      compgen -G "$copy/META-INF/bundled-dependencies/*.jar" >/dev/null; then
      return 0
    fi
    rm -rf "$copy"
  done
  return 1
}

ack_recovery_prepare() {
  local archive=${BASH_SOURCE[0]%/*}/ack-recovery-pulsar-admin.nar
  local conf=${PULSAR_CLIENT_CONF:-$PULSAR_HOME/conf/client.conf} folder checksum
  [[ -r $archive && ${PULSAR_EXTRA_OPTS:-} != *-Dnar.extraction.tmpdir=* ]] || return 0
  folder=$(ack_recovery_folder) || return 0
  checksum=$(cksum <"$archive")
  folder+=/${checksum%% *}
  if ! ack_recovery_is_unpacked "$folder" && [[ ${0##*/} == pulsar-admin && -z ${ACK_RECOVERY_UNPACKING:-} && -f $conf ]] &&
    grep -qs '^[[:space:]]*customCommandFactories.*ack-recovery' "$conf"; then
    ACK_RECOVERY_UNPACKING=true "$PULSAR_HOME/bin/pulsar-admin" --version </dev/null >/dev/null 2>&1 || true
  fi
  PULSAR_EXTRA_OPTS="${PULSAR_EXTRA_OPTS:-} -Dnar.extraction.tmpdir=$folder"
}

ack_recovery_prepare
