# shellcheck shell=bash
# Records that all stages of a script have passed on a tree of Git, for bin/release. Source it in the project's root.

# Prints the id of the committed tree. Fails if the checkout differs from it.
clean_tree() {
  local changes
  changes=$(git status --porcelain --untracked-files=normal) && [ -z "$changes" ] && git rev-parse 'HEAD^{tree}'
}

# Takes a script and a tree. The file is in Git's folder, which "mvn clean" leaves alone.
pass_file() {
  echo "$(git rev-parse --git-common-dir)/ack-recovery-passes/$1-$2"
}

# Prints the options of the environment that may leave out a test, or hide its failure.
doubtful_options() {
  local option options
  read -rd '' -a options <<<"${MVN_OPTIONS:-} ${MAVEN_ARGS:-}" || true
  for option in "${options[@]}"; do
    [[ $option =~ ^(-[oqU]|--offline|--quiet|-T[0-9.]+C?|--settings=.+|-Dmaven\.repo\.local=.+)$ ]] || echo "${option%%=*}"
  done
  # Maven and our tests also read the properties of their JVM.
  read -rd '' -a options <<<"${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" || true
  for option in "${options[@]}"; do
    [[ $option != -D* || $option =~ ^-D(https?\.|javax?\.|file\.|user\.|maven\.repo\.local=) ]] || echo "${option%%=*}"
  done
}

# Prints the tree for which a whole run counts if it starts now, or says why it does not count.
tree_to_record() {
  local options
  options=$(doubtful_options)
  if [ -n "$options" ]; then
    echo "This run does not count for a release, because of ${options//$'\n'/ }" >&2
  else
    clean_tree || echo "This run does not count for a release, because of uncommitted changes" >&2
  fi
}

# Takes a script, a tree, the exit code of its whole run, and its summary. A failure withdraws an earlier pass.
record_result() {
  local file
  file=$(pass_file "$1" "$2")
  if [ "$3" = 0 ]; then
    mkdir -p "${file%/*}"
    printf '%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ), commit $(git rev-parse HEAD)" "${@:4}" >"$file"
    echo "Recorded the pass in $file"
  else
    rm -f "$file"
  fi
}
