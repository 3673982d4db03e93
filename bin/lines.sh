# shellcheck shell=bash
# Sourced by the scripts that run a program of it-tests on each Pulsar line. Call the functions in the project's root.

# What BookKeeper, Netty and RocksDB need of the JVM.
server_options=(--add-opens=java.base/{java.nio,java.io,jdk.internal.misc,java.util.zip}"=ALL-UNNAMED"
  --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow
  -Dio.netty.tryReflectionSetAccessible=true -Dotel.sdk.disabled=true -Dzookeeper.admin.enableServer=false)

# Takes the lines.
check_lines() {
  local line
  for line in "$@"; do
    [ -d "it-tests/lines/pulsar-$line" ] || { echo "--pulsar $line: there is no it-tests/lines/pulsar-$line" >&2; exit 2; }
  done
}

# Takes the lines. Leaves target/test-classes and target/lib in the module of each.
build_lines() {
  local modules maven_options line
  # They may have the jars of another patch release.
  for line in "$@"; do
    rm -rf "it-tests/lines/pulsar-$line/target/lib"
  done
  read -ra maven_options <<<"${MVN_OPTIONS:-}"
  modules=$(printf ',it-tests/lines/pulsar-%s' "$@")
  mvn "${maven_options[@]}" -B -q -P long-tests,pulsar-5.0,benchmark -pl "${modules:1}" -am package -DskipTests >&2
}

# Takes a line, and sets the array "java" to the command for its JVM.
choose_java() {
  local candidate version
  java=(java)
  # Pulsar 5.0 needs a JDK 21 or later.
  if [ "$1" = 5.0 ]; then
    for candidate in "${JAVA_HOME:-/usr}/bin/java" /usr/lib/jvm/*/bin/java; do
      version=$("$candidate" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' || true)
      if [ "${version:-0}" -ge 21 ]; then
        java=("$candidate")
      fi
    done
  fi
  # Servers are restarted often, so the -XX options favour a fast start.
  java+=(-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC
    -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:-UsePerfData
    -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:-PrintWarnings
    "${server_options[@]}")
}
