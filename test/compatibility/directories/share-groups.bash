# Sourced by `run`: a share group with accepted, rejected and released records goes to Apache Kafka and back.

share_groups_journey() {
  nodes=1
  home=$folder/share-groups
  mkdir -p "$home"
  local settings=("${settings[@]}" share.coordinator.state.topic.num.partitions=3
    share.coordinator.state.topic.replication.factor=1 share.coordinator.state.topic.min.isr=1)
  local round=0 step who
  echo 'a share group'
  for step in actorlog:KILL apache:KILL actorlog:TERM; do
    who=${step%:*}
    ((round++))
    if [[ $who == apache ]]; then check 'apache starts' start_apache "$home"/*; else check 'actorlog starts' start_actorlog; fi
    check "$who delivers what is not finished, and nothing else" \
      timeout 200 node "$here/share-groups.mjs" "127.0.0.1:$port" "$round"
    check "$who ends by SIG${step#*:}" "stop_$who" "${step#*:}"
  done
}
