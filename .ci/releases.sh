# shellcheck shell=bash
# Builds earlier releases from the git history. Source it in the project's root, after stages.sh.

libraries=(supervisor bookkeeper-io bookkeeper-io/metadata store-actors tools/{operations,admin,simulation} broker-plugin)

# Takes the root of a checkout that is built.
jars() {
  local module version
  version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$1/pom.xml")
  for module in "${libraries[@]}"; do
    [ ! -d "$1/$module" ] || echo "$1/$module/target/ack-recovery-${module##*/}-$version.jar"
  done
}

# Takes a commit. Prints the folder with its libraries and its servlet archive, which it builds unless they are there.
build_release() (
  set -e
  [ "$(git rev-parse --is-shallow-repository)" = false ] || git fetch --quiet --unshallow
  commit=$(git rev-parse --quiet --verify "$1^{commit}") ||
    { echo "This clone has no commit $1: fetch it first" >&2; exit 2; }
  released=$PWD/target/released/$commit
  if [ ! -f "$released/ack-recovery.nar" ]; then
    # Outside the checkout, because tests read all sources in it.
    checkout=$(mktemp -d)
    trap 'rm -rf "$checkout"' EXIT
    git archive "$commit" -- . ':!*/src/test/*' | tar -x -C "$checkout"
    maven -q -f "$checkout" -pl broker-plugin,tools/simulation -am package -DskipTests -Dspotless.check.skip >&2
    mkdir -p "$released"
    jars "$checkout" | xargs -d '\n' cp -t "$released"
    cp "$checkout/broker-plugin/target/ack-recovery.nar" "$released"
  fi
  echo "$released"
)

# Takes the commits of releases.
test_damaged_upgrade() {
  local release folders=
  for release in "$@"; do
    folders+=,$(build_release "$release")
  done
  test_line 4.0 DamagedUpgradeIT "-Dackrecovery.it.releases=${folders#,}"
}

# Takes the commit of a release.
test_mixed_cluster() {
  local folder
  folder=$(build_release "$1")
  test_line 4.0 mixed "-Dackrecovery.it.release=$folder"
}
