# What the `run` of every client sources: a cluster of our own, checks with a tally, and an end that
# leaves no process and no folder behind.
#
#   start_cluster [option...]      sets $bootstrap; options go to `actorlog start`
#   check NAME COMMAND...          runs it; its output is shown only when it fails
#   checks_of COMMAND...           a client's own program, which prints `ok NAME` and `FAILED NAME`
#   tests_of COMMAND...            a run of `npm test`, whose counts are added
#   same WANT GOT                  a command for `check`, or inside its functions
#   set_up NAME COMMAND...         a download or a build: it counts only if it fails, and then ends the run
#   pip_install PACKAGE...         into a virtual environment of $base_python or python3; sets $python
#   npm_install PACKAGE...         into $folder/client
#   need_apache_kafka POM [NUMBER] sets $jars
#   start_apache_kafka [KEY=VALUE] one node; sets $kafka_bootstrap
#   start_postgres                 with the user `app`; sets $postgres_port
#   add_tarball                    puts the packed actorlog into $folder
#   free_ports COUNT               prints the first of that many ports in a row
#   skipped WHY                    counts a skip, which fails `.ci/run`
#   finish                         the last line `N passed, N failed`, and the exit status
#
# KAFKA_RELEASE=4.4.0 takes that release of Apache Kafka in place of 4.3.1, and gives our clusters its `--kafka-version`.
#
# A suite whose needs in `.ci/checks.mjs` are not all on this machine is skipped as it sources this file.
# `.ci/run` sets $ACTORLOG_CI_SHARED to a folder with what it has prepared for all: the tarball, class paths,
# and archives of Apache Kafka's classes.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
folder=$(mktemp -d "${TMPDIR:-/tmp}/actorlog-compat.XXXXXX")
export ACTORLOG_HOME=$folder/home
kafka_release=${KAFKA_RELEASE:-4.3.1}
[[ -z ${KAFKA_RELEASE:-} ]] || export ACTORLOG_KAFKA_VERSION=${KAFKA_RELEASE%.*}
# Kafka 4.4 has moved the class of kafka-configs.
config_command=org.apache.kafka.tools.ConfigCommand
[[ $kafka_release != 4.[0-3].* ]] || config_command=kafka.admin.ConfigCommand
cluster_pid=
passed=0
failed=0
skips=0

cleanup() {
  local pid
  for pid in $(jobs -p); do kill "$pid" 2>/dev/null; done
  for pid in $(jobs -p); do wait "$pid" 2>/dev/null; done
  [[ -n ${KEEP:-} ]] || rm -rf "$folder"
}
trap cleanup EXIT
trap 'exit 130' INT TERM

start_cluster() {
  local ready=$folder/cluster.out
  mkdir -p "$ACTORLOG_HOME"
  # A cluster before this one has left its word there.
  rm -f "$ready"
  node "$root/.ci/ready.mjs" || return
  node "$root/packages/actorlog/bin/actorlog.js" start --brokers 3 --port auto --name "compat-$$" --json "$@" \
    >"$ready" 2>"$folder/cluster.err" &
  cluster_pid=$!
  if ! eventually 30 grep -q '"event":"ready"' "$ready"; then
    echo 'the cluster did not start:'
    tail -n 5 "$folder/cluster.err"
    failed=$((failed + 1))
    finish
  fi
  bootstrap=$(sed -n 's/.*"bootstrapServers":"\([^"]*\)".*/\1/p' "$ready" | head -n 1)
  echo "three brokers at $bootstrap"
}

# eventually SECONDS COMMAND...: asks again every 0.1 s until it is true, or the cluster is gone.
eventually() {
  local end=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS >= end)) || ! kill -0 "$cluster_pid" 2>/dev/null; then return 1; fi
    sleep 0.1
  done
}

check() {
  local name=$1 begin=${EPOCHREALTIME/[.,]/}
  shift
  if "$@" >"$folder/check.out" 2>&1; then
    passed=$((passed + 1))
    printf '  ok      %s (%d ms)\n' "$name" $(((${EPOCHREALTIME/[.,]/} - begin) / 1000))
  else
    failed=$((failed + 1))
    printf '  FAILED  %s\n' "$name"
    head -c 4000 "$folder/check.out" | sed 's/^/          /'
  fi
}

same() {
  [[ $1 == "$2" ]] && return 0
  printf 'wanted: %s\ngot:    %s\n' "$1" "$2"
  return 1
}

set_up() {
  "${@:2}" >"$folder/set-up.out" 2>&1 && return
  check "$1" eval 'tail -n 30 "$folder/set-up.out"; false'
  finish
}

pip_install() {
  python=$folder/client/bin/python
  set_up 'python makes a virtual environment' "${base_python:-python3}" -m venv "$folder/client"
  set_up "pip installs $*" "$python" -m pip install -q --only-binary :all: "$@"
  echo "$*"
}

npm_install() {
  set_up "npm installs $*" npm install --loglevel=error --no-fund --no-audit --no-save --prefix "$folder/client" "$@"
  echo "$*"
}

# need_jars POM: $jars is the class path of its dependencies.
need_jars() {
  class_path "$1" -o >/dev/null 2>&1 || set_up "Maven resolves ${1#"$root/"}" class_path "$1"
  jars=$(<"$folder/class-path")
}
need_apache_kafka() {
  need_jars "$1"
  echo "Apache Kafka ${2:-$kafka_release}"
}
class_path() {
  local shared=${ACTORLOG_CI_SHARED:-}/$(basename "$(dirname "$1")").class-path
  if [[ -n ${ACTORLOG_CI_SHARED:-} && -s $shared && -z ${KAFKA_RELEASE:-} ]]; then
    cp "$shared" "$folder/class-path"
    use_class_archive "${shared%.class-path}.jsa"
    return
  fi
  mvn "${@:2}" -q -B -f "$1" "-Dkafka.release=$kafka_release" dependency:build-classpath -DincludeScope=runtime \
    "-Dmdep.outputFile=$folder/class-path"
}
# A script on the path, since the JVM announces on stderr the options that it takes from a variable.
use_class_archive() {
  [[ -s $1 ]] || return 0
  real_java=${real_java:-$(command -v java)}
  mkdir -p "$folder/java-bin"
  printf '#!/bin/sh\nexec %q -XX:SharedArchiveFile=%q "-Xlog:cds*=off" "$@"\n' "$real_java" "$1" >"$folder/java-bin/java"
  chmod +x "$folder/java-bin/java"
  PATH=$folder/java-bin:$PATH
}

add_tarball() {
  if [[ -n ${ACTORLOG_CI_SHARED:-} ]]; then
    cp "$ACTORLOG_CI_SHARED"/actorlog-*.tgz "$folder"
  else
    (cd "$root" && npm pack --silent --pack-destination "$folder" -w actorlog)
  fi
}

# free_ports COUNT: the first of that many ports in a row that nobody has now, below those of outgoing connections.
free_ports() {
  node -e '
    const listen = (port) => new Promise((resolve) => {
      const server = require("node:net").createServer().once("error", () => resolve(undefined))
      server.listen(port, "127.0.0.1", () => resolve(server))
    })
    const look = async () => {
      const first = 20_000 + Math.floor(Math.random() * 10_000)
      const servers = await Promise.all(Array.from({ length: process.argv[1] }, (_, at) => listen(first + at)))
      for (const server of servers) server?.close()
      return servers.every(Boolean) ? console.log(String(first)) : look()
    }
    look()' "$1"
}

# start_apache_kafka [KEY=VALUE...]: one node, after need_apache_kafka; sets $kafka_bootstrap when it listens.
start_apache_kafka() {
  local port
  port=$(free_ports 2)
  write_kafka_properties "$port" "$@"
  launch_apache_kafka "$port"
}

# write_kafka_properties PORT [KEY=VALUE...]: $folder/server.properties; the controller has the port after PORT.
write_kafka_properties() {
  local port=$1 controller_port=$(($1 + 1))
  shift
  cat >"$folder/server.properties" <<P
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:$controller_port
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$controller_port
advertised.listeners=PLAINTEXT://127.0.0.1:$port
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
log.dirs=$folder/kafka
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
default.replication.factor=1
min.insync.replicas=1
group.initial.rebalance.delay.ms=0
$(printf '%s\n' "$@")
P
}

# launch_apache_kafka PORT: formats and starts that node, and waits for the port; sets $kafka_pid.
launch_apache_kafka() {
  local port=$1 end=$((SECONDS + 120))
  local jvm=(java -Xmx384M -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jars")
  "${jvm[@]}" kafka.tools.StorageTool format -t YWN0b3Jsb2ctY29tcGF0IQ -c "$folder/server.properties" \
    >"$folder/format.out" 2>&1
  "${jvm[@]}" kafka.Kafka "$folder/server.properties" >"$folder/kafka.out" 2>&1 &
  kafka_pid=$!
  until (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
    if ((SECONDS >= end)) || ! kill -0 "$kafka_pid" 2>/dev/null; then
      echo 'Apache Kafka did not start:'
      tail -n 5 "$folder/format.out" "$folder/kafka.out"
      failed=$((failed + 1))
      finish
    fi
    sleep 0.1
  done
  kafka_bootstrap=127.0.0.1:$port
}

start_postgres() {
  local as=() data=$folder/postgres postgres_bin postgres_pid
  postgres_bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
  mkdir "$data"
  # PostgreSQL refuses to run as root.
  if ((EUID == 0)); then
    as=(setpriv --reuid postgres --regid postgres --clear-groups)
    chmod o+x "$folder" && chown postgres "$data"
  fi
  (cd "$data" && "${as[@]}" "$postgres_bin/initdb" --no-sync -A trust -U app -D "$data") || return
  postgres_port=$(free_ports 1)
  (cd "$data" && exec "${as[@]}" "$postgres_bin/postgres" -D "$data" -h 127.0.0.1 -p "$postgres_port" -k '' -c fsync=off) \
    >"$folder/postgres.out" 2>&1 &
  postgres_pid=$!
  until "$postgres_bin/pg_isready" -q -h 127.0.0.1 -p "$postgres_port"; do
    kill -0 "$postgres_pid" || return
    sleep 0.1
  done
}

skipped() {
  skips=$((skips + 1))
  printf '  skipped: %s\n' "$1"
}

# checks_of COMMAND...: a program that prints a line `ok NAME` or `FAILED NAME` for each of its checks.
checks_of() {
  local out=$folder/checks.out status
  "$@" >"$out" 2>&1
  status=$?
  sed 's/^/  /' "$out"
  passed=$((passed + $(grep -c '^ok ' "$out")))
  failed=$((failed + $(grep -c '^FAILED ' "$out")))
  skips=$((skips + $(grep -c '^skipped' "$out")))
  grep -q '^FAILED ' "$out" && return
  if ((status != 0)) || ! grep -qE '^(ok |skipped)' "$out"; then
    failed=$((failed + 1))
    printf '  FAILED  the program ended with status %d before its last check\n' "$status"
  fi
}

tests_of() {
  local counts='^([0-9]+) passed, ([0-9]+) failed(, ([0-9]+) skipped)?$' status
  "$@" | tee "$folder/tests.out"
  status=${PIPESTATUS[0]}
  if [[ $(tail -n 1 "$folder/tests.out") =~ $counts ]]; then
    ((passed += BASH_REMATCH[1], failed += BASH_REMATCH[2], skips += ${BASH_REMATCH[4]:-0}))
  fi
  ((status == 0 || failed > 0)) || check 'npm test ends well' false
}

# The cluster ends by itself when asked, and says so with its exit status.
stopped_by_term() {
  kill -TERM "$cluster_pid" && wait "$cluster_pid"
}

finish() {
  # Before the check below, which would pass for a suite that has tried nothing.
  ((passed + failed + skips > 0)) || check 'the suite has a check' false
  if [[ -n $cluster_pid ]] && kill -0 "$cluster_pid" 2>/dev/null; then
    check 'SIGTERM ends the cluster with status 0' stopped_by_term
  fi
  printf '%d passed, %d failed' "$passed" "$failed"
  if ((skips > 0)); then echo ", $skips skipped"; else echo; fi
  exit $((failed > 0))
}

if [[ ${0##*/} == run ]]; then
  set_up 'the table of checks is read' node "$root/.ci/missing.mjs" "$0" "$@"
  while read -r reason; do skipped "$reason"; done <"$folder/set-up.out"
  ((skips == 0)) || finish
fi
