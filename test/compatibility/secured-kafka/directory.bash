# The data directory of the secured Apache Kafka under actorlog: what Kafka's own tools stored stays in force, or the
# start is refused.

jvm=(java -Xmx256M -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jars")
kafka_tool() { "${jvm[@]}" "$@" --bootstrap-server "localhost:$plain_port"; }
actorlog() { timeout 60 node "$root/packages/actorlog/bin/actorlog.js" "$@"; }
# as_ann PASSWORD COMMAND...
as_ann() {
  ACTORLOG_PASSWORD=$1 actorlog "${@:2}" -b "localhost:$sasl_port" --user ann --sasl-mechanism SCRAM-SHA-512
}
writes() { echo a | as_ann "$1" produce "$2"; }
fails_with() { ! said=$("${@:2}" 2>&1) && echo "$said" && grep -q "$1" <<<"$said"; }

store_in_kafka() {
  local user=("$config_command" --alter --entity-type users --entity-name ann --add-config)
  actorlog topic create hers others -b "localhost:$plain_port" &&
    kafka_tool "${user[@]}" 'SCRAM-SHA-512=[password=secret]' &&
    kafka_tool "${user[@]}" producer_byte_rate=100000 &&
    kafka_tool org.apache.kafka.tools.AclCommand --add --allow-principal User:ann --operation Write --topic hers
}

# One second of the quota is free; the last record waits for the other three.
is_throttled() {
  local begin=$SECONDS
  for _ in 1 2; do head -c 400000 /dev/zero | tr '\0' x && echo; done |
    as_ann secret produce hers -X max.request.size=450000 -X max.in.flight=1 && ((SECONDS - begin >= 2))
}

warns_of() { cat "$folder/cluster.err" && grep -q "$1" "$folder/cluster.err"; }

directory_under_actorlog() {
  check "Kafka's tools store a user, an ACL and a quota" store_in_kafka
  kill "$kafka_pid"
  wait "$kafka_pid"
  start_cluster --brokers 1 --dir "$folder/kafka" --port "$plain_port" --properties "$folder/server.properties"
  check "Kafka's user writes where Kafka's ACL allows" writes secret hers
  check 'and nowhere else' fails_with 'TOPIC_AUTHORIZATION_FAILED\|uthorization' writes secret others
  check 'and not with another password' fails_with 'uthentication failed' writes wrong hers
  check "Kafka's quota holds" is_throttled
  checks_of timeout 120 "${jvm[@]}" "$here/Telemetry.java" "localhost:$plain_port" \
    "$(sed -n 's/.*"url":"\([^"]*\)".*/\1/p' "$folder/cluster.out" | head -n 1)/metrics"
  check 'SIGTERM ends the cluster with status 0' stopped_by_term
  check 'a plain start is refused' fails_with 'is protected by' actorlog start --port auto --dir "$folder/kafka"
  start_cluster --brokers 1 --dir "$folder/kafka" --quiet --unprotected
  check 'without an authorizer, the start warns' warns_of 'ACCESS IS NOT CONTROLLED'
  check 'without SASL, the start warns' warns_of 'CLIENTS ARE NOT AUTHENTICATED'
}
