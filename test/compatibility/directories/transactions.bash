# Sourced by `run`: a directory with open, prepared and aborted transactions goes to Apache Kafka and back.

# transactions_visit WHO SIGNAL COMMAND...: the visitor does one thing while WHO has the directory.
transactions_visit() {
  local who=$1 signal=$2
  shift 2
  # One byte less than a marker: see Transactions.java.
  if [[ $1 == leave ]]; then local settings=("${settings[@]}" message.max.bytes=77); fi
  if [[ $who == apache ]]; then check 'apache starts' start_apache "$home"/*; else check 'actorlog starts' start_actorlog; fi
  check "$who: transactions $*" visitor "$@"
  # Apache Kafka logs the refused markers as errors.
  if [[ $1 == leave ]]; then rm -f "$folder"/apache-*.log && touch "$folder/apache-1.log"; fi
  check "$who ends by SIG$signal" "stop_$who" "$signal"
}

# After a kill, Apache Kafka 4.3.1 leads its partitions until its controller fences the dead broker. If it resumes a
# prepared transaction at that moment, it takes the partition without a leader for deleted, and writes no marker
# (KAFKA-20734). So the controller runs alone first. It leaves the partitions' files as they are.
fence_killed_broker() {
  local directory=("$home"/*) id log=$folder/controller.log before status
  id=$(node_id "${directory[0]}")
  cat >"$folder/controller.properties" <<PROPERTIES
process.roles=controller
node.id=$id
controller.quorum.voters=$id@127.0.0.1:$((port + 5))
listeners=CONTROLLER://127.0.0.1:$((port + 5))
controller.listener.names=CONTROLLER
log.dirs=${directory[0]}
broker.session.timeout.ms=500
broker.heartbeat.interval.ms=100
PROPERTIES
  "${jvm[@]}" kafka.Kafka "$folder/controller.properties" >"$log" 2>&1 &
  cluster_pid=$!
  # The line comes before the write. An idle controller also writes twice a second.
  eventually 120 grep -q "Fencing broker $id" "$log" && before=$(metadata_sum) && eventually 60 metadata_differs_from "$before"
  status=$?
  kill "$cluster_pid"
  wait "$cluster_pid"
  cluster_pid=
  ((status == 0)) || { tail -n 20 "$log" && false; }
}
metadata_sum() { cat "$home"/*/__cluster_metadata-0/*.log | cksum; }
metadata_differs_from() { [[ $(metadata_sum) != "$1" ]]; }

transactions_journey() {
  nodes=1
  home=$folder/transactions
  mkdir -p "$home"
  coproc visit { exec "${jvm[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=error "$here/Transactions.java" "127.0.0.1:$port" 2>"$folder/visitor.err"; }
  local visitor_pid=$visit_PID
  echo 'transactions in every state'
  transactions_visit actorlog KILL leave 1
  check "apache's controller fences the killed broker" fence_killed_broker
  transactions_visit apache TERM finish 1
  transactions_visit apache KILL leave 2
  transactions_visit actorlog TERM finish 2
  kill "$visitor_pid"
  wait "$visitor_pid" 2>/dev/null
}
