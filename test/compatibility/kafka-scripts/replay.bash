# Runs the command lines of transcript.txt on the cluster at $KAFKA_BROKERS, and prints a new transcript.
export B=--bootstrap-server=$KAFKA_BROKERS

# What differs from run to run gets a name, and tabs and spaces at the end of a line become visible.
normalized() {
  sed -E "s/${KAFKA_BROKERS}/HOST:PORT/; s/TopicId: [A-Za-z0-9_-]{22}/TopicId: ID/; s/Time:[0-9]{13}/Time:MS/
    s/-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/-UUID/; s/\t/\\\\t/g; s/ \$/ \$/"
}

# A consumer in the background, which has committed the topic's only record when this returns.
start_member() {
  kafka-console-consumer "$B" --topic "$1" --group "$2" --from-beginning --command-property client.id=app \
    --command-property auto.commit.interval.ms=100 >/dev/null &
  member=$!
  until kafka-consumer-groups "$B" --describe --group "$2" | grep -qE "^$2 +$1 +0 +1 "; do
    kill -0 "$member" && sleep 0.1 || return
  done
}

output=$(mktemp)
trap 'rm -f "$output" "$output.csv"; kill $(jobs -p) 2>/dev/null' EXIT
while IFS= read -r line; do
  echo "\$ $line"
  eval "$line" >"$output" </dev/null
  status=$?
  normalized <"$output"
  echo "[exit $status]"
done < <(sed -n 's/^\$ //p' "$(dirname "${BASH_SOURCE[0]}")/transcript.txt")
