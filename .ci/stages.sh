# shellcheck shell=bash
# What the scripts of this folder share. Source it in the project's root.

# The releases, the oldest first. Data of each must open, and the documented programs of the last one must work.
# shellcheck disable=SC2034
releases=(89fa5b84 f582c965 efd829a0 d5b4ac4c f1e48707 868805d6 de3d2b25 b11722a0 3c8a1cea 58963473 356b3061
  f16e25db)

# The releases of Pulsar on which the tests tagged "control" have passed. On any other, .ci/run has these tests.
controlled=(4.0.8 4.2.4 5.0.2)

source .ci/passes.sh

maven() {
  local more
  read -ra more <<<"${MVN_OPTIONS:-}"
  mvn -B --no-transfer-progress "${more[@]}" "$@"
}

# Prints the home of a JDK that can run Pulsar 5.0, or fails.
later_jdk() {
  local home version
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/*; do
    [[ -x $home/bin/javac && -f $home/release ]] || continue
    version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
    if [ "${version:-0}" -ge 21 ]; then
      echo "$home"
      return
    fi
  done
  echo "Pulsar 5.0 needs a JDK 21 or later: install one in /usr/lib/jvm" >&2
  return 1
}

# Builds all modules, and leaves the class path of each in its target/class-path.
build() {
  maven -q -P long-tests,pulsar-5.0 -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/class-path
}

# Takes a folder with a POM. Prints the class path of its dependencies.
tools_of() {
  if ! [ "$1/target/class-path" -nt "$1/pom.xml" ]; then
    maven -q -f "$1" dependency:build-classpath -Dmdep.outputFile=target/class-path -Dmdep.regenerateFile >&2 || return
  fi
  cat "$1/target/class-path"
}

# Prints the class path of Error Prone, NullAway, JUnit's console and H2.
tools() {
  tools_of .ci/tools
}

# Takes a Pulsar line, then "all", a list of classes or an expression of tags, and more options for Maven.
# The tags are in docs/development/testing.md#each-pulsar-line.
test_line() {
  local tests=("-Dit.test=*IT")
  case $2 in
    all) ;;
    *[[:upper:]*]*) tests=("-Dit.test=$2") ;;
    # Otherwise a misspelled tag would pass.
    *) tests+=("-Dgroups=$2" -DfailIfNoTests) ;;
  esac
  if [ "$1" = 5.0 ]; then
    # Maven can divide the tests between two processes only if it can load them.
    JAVA_HOME=$(later_jdk)
    export JAVA_HOME
  fi
  maven verify -P "long-tests,pulsar-5.0,test-$1" -pl "it-tests/lines/pulsar-$1" -am -DskipTests \
    -Dmaven.compiler.useIncrementalCompilation=false -DforkCount=2 "${tests[@]}" "${@:3}"
}

# Takes a stage, whose logs replace those of its last run, and options.
fault_test() {
  rm -rf "target/fault-test/$1"
  bin/fault-test --out "target/fault-test/$1" "${@:2}"
}

# Takes a line. This seed has twelve of the fourteen kinds of faults, among them read-only bookies and the long hang.
# It has no stock brokers, whose defects would fail a change at random.
# It does not kill a broker while bookies are down: Pulsar then rewinds subscriptions, whose redeliveries the test could not check.
test_faults() {
  fault_test "faults-$1" --pulsar "$1" --seed 25
}

# Takes a file. Prints the test classes that took longest since it was written.
print_slowest() {
  find . -path '*/target/*-reports/TEST-*.xml' -newer "$1" \
    -exec sed -n '/<testsuite /{s/.* name="[^"]*\.\([^"]*\)" time="\([0-9]*\).*/\2 \1/p;q}' {} \; |
    sort -rn | awk 'NR == 1 { print "Slowest classes:" } NR <= 10 { printf "%5d s  %s\n", $1, $2 }'
}

# Takes "stop" or "continue" for what follows a failed stage, and the stages to run, by default all of the array
# "stages", which --list prints. Those of the array "on_request" run only if they are named.
# Passes each to the caller's function "stage". Nothing follows a failure of "install" or "build".
# A run without named stages records its pass for bin/release.
# shellcheck disable=SC2154
run_stages() {
  local after_failure=$1 name start status result failed=0 began summary=() tree=
  shift
  [ "${1:-}" != --list ] || { printf '%s\n' "${stages[@]}"; return; }
  if [ $# = 0 ]; then
    set -- "${stages[@]}"
    tree=$(tree_to_record)
  fi
  for name in "$@"; do
    [[ " ${stages[*]} ${on_request[*]:-} " == *" $name "* ]] ||
      { echo "There is no stage '$name'. Stages: ${stages[*]} ${on_request[*]:-}" >&2; exit 2; }
  done
  for name in "$@"; do
    echo "=== $name"
    start=$SECONDS
    began=$(mktemp)
    # Not in a condition, where Bash would ignore -e.
    set +e
    (set -e; stage "$name")
    status=$?
    set -e
    print_slowest "$began"
    rm "$began"
    result=ok
    [ "$status" = 0 ] || { result=FAILED; failed=1; }
    summary+=("$(printf '%-15s %-6s %5d s' "$name" "$result" $((SECONDS - start)))")
    echo "=== ${summary[-1]}"
    if [[ -n $tree && $(clean_tree) != "$tree" ]]; then
      echo "This run does not count for a release, because the checkout has changed" >&2
      tree=
    fi
    if [[ $status != 0 && ($after_failure == stop || $name == install || $name == build) ]]; then
      break
    fi
    # Each call of Maven packs the plug-in again, and would then compile all modules that depend on it.
    [ "$name" != build ] || export MVN_OPTIONS="${MVN_OPTIONS:-} -Dmaven.compiler.useIncrementalCompilation=false"
  done
  printf '%s\n' "" "${summary[@]}"
  printf '%-22s %5d s\n' total "$SECONDS"
  [ -z "$tree" ] || record_result "${0##*/}" "$tree" "$failed" "${summary[@]}"
  return "$failed"
}
