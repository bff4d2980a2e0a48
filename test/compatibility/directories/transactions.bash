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

transactions_journey() {
  nodes=1
  home=$folder/transactions
  mkdir -p "$home"
  coproc visit { exec "${jvm[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=error "$here/Transactions.java" "127.0.0.1:$port" 2>"$folder/visitor.err"; }
  local visitor_pid=$visit_PID
  echo 'transactions in every state'
  transactions_visit actorlog KILL leave 1
  transactions_visit apache TERM finish 1
  transactions_visit apache KILL leave 2
  transactions_visit actorlog TERM finish 2
  kill "$visitor_pid"
  wait "$visitor_pid" 2>/dev/null
}
