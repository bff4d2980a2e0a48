# Runs in network and mount namespaces of its own; each container gets a PID namespace inside them.
set -uo pipefail
root=$1 folder=$2 bin=${3:-$2/bin} compose=${4:-$1/examples/compose/compose.yaml}
docker=$root/packages/actorlog/docker
mkdir "$folder/bin"
ln -s "$root/packages/actorlog/bin/actorlog.js" "$folder/bin/actorlog"
export PATH=$bin:$PATH:$folder/image/usr/bin ACTORLOG_HOME=$folder/volume
# The Dockerfile's line for Kafka's scripts, below a folder of our own.
read -ra scripts < <(grep -o 'actorlog generate [^\]*' "$docker/Dockerfile" | sed "s| /| $folder/image/|g")
"${scripts[@]}"
ip link set lo up
ip address add 10.9.0.2/32 dev lo
printf '127.0.0.1 localhost\n10.9.0.2 kafka\n' >"$folder/hosts"
mount --bind "$folder/hosts" /etc/hosts

words_of() { sed -n "s/^$1[^[]*//p" "$docker/Dockerfile" | tr -d '[]",' | sed "s|/usr/local/bin|$docker|"; }
read -ra entry <<<"$(words_of ENTRYPOINT) $(words_of CMD)"
read -ra entrypoint <<<"$(words_of ENTRYPOINT)"
read -ra health <<<"$(words_of HEALTHCHECK)"
mapfile -t variables < <(sed -n 's/^ *\(KAFKA_[A-Z_]*\): /\1=/p' "$compose")
compose_words() { sed -n "s/^ *$1[^[]*//p" "$compose" | tr -d '[]",'; }
read -ra app <<<"$(words_of ENTRYPOINT) $(compose_words command:)"
read -ra compose_health <<<"$(compose_words test: | sed 's/^CMD //')"

say() { if "${@:2}" >"$folder/said" 2>&1; then echo "ok $1"; else echo "FAILED $1" && tail -n 5 "$folder/said" "$folder/log"; fi; }
inside() { nsenter --target "$first" --pid --mount env "${variables[@]}" "$@"; }
up() {
  # The background job empties it too late: the last container's "ready" would count.
  : >"$folder/log"
  unshare --pid --fork --mount-proc --kill-child env "$@" >"$folder/log" 2>&1 &
  container=$!
  until grep -q 'ready in' "$folder/log"; do kill -0 "$container" && sleep 0.1 || return 1; done
  read -r first _ <"/proc/$container/task/$container/children"
  inside "${health[@]}"
}
stopped_by_term() { kill -TERM "$first" && wait "$container" && grep -q 'done in' "$folder/log"; }
has_record() { [[ $(timeout 30 kcat -b "$1" -C -t orders -e -q) == kept ]]; }
status_is() { [[ $(curl --noproxy '*' -s -o /dev/null -w '%{http_code}' "http://kafka:9080$2") == "$1" ]]; }
is_first() { grep -qE '^NSpid:.*[[:space:]]1$' "/proc/$first/status"; }
is_unhealthy() { ! "${health[@]}"; }
# kcat names the broker that a record came from.
reads_from() { [[ $(timeout 30 kcat -b kafka:9092 -C -t near -c 1 -q -J -X "client.rack=$1") == *"\"broker\":$2,"* ]]; }
trap 'kill -KILL "$container" 2>/dev/null' EXIT

say 'the container becomes healthy' up "${variables[@]}" "${entry[@]}"
say 'the command is PID 1' is_first
say "the Compose file's health check passes" inside "${compose_health[@]}"
say 'its service app finds the topic' "${app[@]}"
say "a health check with Kafka's script passes" inside "$folder/image/opt/bitnami/kafka/bin/kafka-broker-api-versions.sh" \
  --bootstrap-server localhost:9092
say "a service seeds with Kafka's scripts, in a shell" "${entrypoint[@]}" bash -c \
  'kafka-topics --bootstrap-server kafka:19092 --create --topic seeded | grep -x "Created topic seeded."'
say 'another service writes' timeout 30 kcat -b kafka:19092 -P -t orders <<<kept
say 'a program on the host reads' has_record localhost:9092
say "/ready answers at the service's name" status_is 200 /ready
say 'so does /metrics' status_is 200 /metrics
say 'the API still needs the token' status_is 401 /v1/status
say 'SIGTERM stops it cleanly, with status 0' stopped_by_term
say 'the health check fails then' is_unhealthy
[[ -z ${4:-} ]] || exit 0
say 'a new container on the volume becomes healthy' up "${variables[@]}" "${entry[@]}"
kill -KILL "$first"
wait "$container" 2>/dev/null
say 'so does one after SIGKILL, with the same process ids' up "${variables[@]}" "${entry[@]}"
say 'it has the record' has_record kafka:19092
say 'and stops' stopped_by_term

say 'three brokers in three racks' up actorlog start --memory --host 0.0.0.0 --racks a,b,c --topic near:1:3 \
  --set replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
say '--host alone leaves HTTP on loopback' status_is 000 /ready
timeout 30 kcat -b kafka:9092 -P -t near <<<near
for pair in 'a 1' 'b 2' 'c 3'; do say "a consumer in rack ${pair% *} reads from broker ${pair#* }" reads_from $pair; done
say 'and they stop' stopped_by_term
