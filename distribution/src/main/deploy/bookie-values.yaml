# Optional values for the chart apache/pulsar: a bookie that has lost a volume returns by itself, by the steps of
# docs/lost-disk.md. They restart all bookies, one at a time, and work with and without the plug-in.
# Read docs/kubernetes.md first. Use them only if a pod cannot start without its volumes.
bookkeeper:
  # The chart needs one line, and runs it before it writes bookkeeper.conf and the options for TLS. So this defers the
  # script until "bin/pulsar bookie" reads bkenv.sh. The commands of "kubectl exec" lack the variable, and skip it.
  additionalCommand: >-
    export ACK_RECOVERY_STARTING=1;
    printf '\n%s\n' '[ -z "$ACK_RECOVERY_STARTING" ] || ACK_RECOVERY_STARTING= bash -c "$ACK_RECOVERY_BEFORE_BOOKIE" || exit 1'
    >> conf/bkenv.sh
  configData:
    # Pulsar's defaults, with which an empty bookie refuses to start while the metadata store has its cookie.
    PULSAR_PREFIX_dataIntegrityChecking: "false"
    PULSAR_PREFIX_dataIntegrityStampMissingCookies: "false"
    # Exit code 0 leaves the decision to that check of the cookie. After 1, Kubernetes tries again.
    ACK_RECOVERY_BEFORE_BOOKIE: |
      set -o pipefail
      say() { echo "ack-recovery: $*"; }
      stay_down() { say "The bookie stays down: $*"; exit 1; }
      setting() { sed -n "s/^$1=//p" conf/bookkeeper.conf | tail -n 1; }
      # listbookies also exits with 0 if it cannot connect. So recover needs this cookie and all other bookies listed.
      bookies() {
        local out
        # Its result is a log line, which must not depend on the bookie's logging. Pulsar 5 has the id in %X.
        echo '<Configuration><Appenders><Console name="out"><PatternLayout pattern="%m %X%n"/></Console></Appenders>
          <Loggers><Root level="info"><AppenderRef ref="out"/></Root></Loggers></Configuration>' > conf/listbookies.xml
        out=$(BOOKIE_LOG_CONF=$PWD/conf/listbookies.xml timeout 120 bin/bookkeeper shell listbookies "$1" 2>&1) ||
          { tail -n 40 <<<"$out" >&2; return 1; }
        sed -n 's/.*BookieID:\([^,]*\),.*/\1/p' <<<"$out"
      }
      recover() {
        bin/bookkeeper shell recover --force "$@" "$id" ||
          stay_down "recover has failed, see above. If too few bookies remain for an ensemble, add one."
      }

      journals=$(setting journalDirectories)
      journals=${journals:-$(setting journalDirectory)}
      indexes=$(setting indexDirectories)
      IFS=, read -ra directories <<<"$journals,$(setting ledgerDirectories),$indexes"
      kept=() empty=()
      for directory in "${directories[@]}"; do
        if [ -e "$directory/current/VERSION" ]; then
          kept+=("$directory")
        # A refused start leaves "current" empty. That also proves that the bookie uses this directory.
        elif files=$(ls -A "$directory/current" 2>/dev/null) && [ -z "$files" ]; then
          empty+=("$directory")
        else
          exit 0
        fi
      done
      [ ${#empty[@]} -gt 0 ] || exit 0

      stale_marks=
      if [ ${#kept[@]} -gt 0 ]; then
        for directory in "${empty[@]}"; do
          # A directory that the cookie does not name was added, not lost.
          grep -qF -e "$directory\"" -e "$directory," -e "$directory\\t" "${kept[0]}/current/VERSION" || exit 0
          if [[ ,$journals, == *",$directory,"* ]]; then
            stale_marks=1
          elif [ -n "$indexes" ]; then
            say "Not recovering: $directory is empty, so index and ledgers no longer match. See docs/lost-disk.md."
            exit 0
          fi
        done
      fi

      host=$(setting advertisedAddress)
      if [ -z "$host" ]; then
        host=$(hostname -f)
        [ "$(setting useShortHostName)" != true ] || host=${host%%.*}
      fi
      id=$(setting bookieId)
      id=${id:-$host:$(setting bookiePort)}
      with_cookie=$(bookies -a) || stay_down "cannot read the metadata store."
      grep -qxF "$id" <<<"$with_cookie" ||
        { say "Not recovering: found no cookie of $id. It has none, or the metadata store is down."; exit 0; }

      say "Waiting until $id is reported as down. Empty: ${empty[*]}"
      while true; do
        running=$(bookies -rw && bookies -ro) || stay_down "cannot read the metadata store."
        grep -qxF "$id" <<<"$running" || break
        [ $SECONDS -lt 300 ] || stay_down "$id is still registered. Stop the other process with this id."
        sleep 5
      done
      # Several empty bookies suggest missing mounts, and two runs of recover can move two copies to one bookie.
      for other in $with_cookie; do
        [ "$other" = "$id" ] || grep -qxF "$other" <<<"$running" ||
          stay_down "$other is down too. Start it, or see docs/lost-disk.md if it is empty or retired."
      done

      say "Restoring the copies of $id on other bookies."
      if [ -n "$stale_marks" ]; then
        # A bookie does not start while it has a position in a lost journal. Remove it once no ledger needs the bookie.
        recover
        for directory in "${kept[@]}"; do
          rm -f "$directory"/current/lastMark* || stay_down "cannot write to $directory."
        done
      fi
      recover --deleteCookie
      say "Restored the copies. Starting $id."
