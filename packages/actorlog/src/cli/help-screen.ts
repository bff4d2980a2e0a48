// The output of `actorlog` without arguments: every command on one screen.

/** The screen, without colors. */
export const helpScreen: string = `
  actorlog  a Kafka-compatible cluster on this machine

  run        start  demo  exec  stop  status  wait  reset  purge  completion
  records    produce  consume  txn  snapshot save|list|restore|delete
  topics     topic create|list|describe|alter|config|trim|delete
  schemas    schema list|get|create|check|delete|serve
  groups     group list|describe|seek|delete|offset-delete
  entities   entity list|ids|get|delete|dead-letters|retry|skip  workflow
  cluster    broker list|add|drain|remove  partition  quorum  config  feature
  security   acl  user  quota
  measure    bench produce|consume|e2e  generate prometheus|alerts|grafana
  break      chaos run|kill|cut|delay|disk|respond|inject|faults|heal  sim
  inspect    console  doctor  dump-log  api-versions
             actor list|inspect|crash|stall|trace

  options    -b HOST:PORT    any Kafka cluster instead of the running one
             --name NAME     the cluster to use, if several are running
             -F FILE -X K=V  client properties; or --tls, --user, --password
             --timeout 10s   time limit of a command
             --json  --version  --help  --no-color  -q  -v

  start here    actorlog start --brokers 3   or   actorlog demo
  learn more    actorlog <command> --help   or   actorlog help options

`
