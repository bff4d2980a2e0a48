// The output of `actorlog` without arguments: the commands of daily work with a line each, then all others by name.

/** The screen, without colors. */
export const helpScreen: string = `
  actorlog  a Kafka-compatible cluster on this machine

  start      start a cluster; with -d, in the background
  exec       run a command, such as your tests, with a cluster of its own
  status     show whether the cluster runs, and its brokers
  logs       print the cluster's log; with -f, follow it
  stop       shut the cluster down, and keep its data on disk
  topic      create, list, describe, change or delete topics
  produce    write records to a topic, one for each line of the input
  consume    print the records of a topic
  group      show consumer groups and their lag, or move their offsets
  console    open the web console

  run        restart  env  wait  reset  purge  demo  completion
  data       snapshot  schema  txn  entity  workflow  processor
  cluster    broker  partition  quorum  config  feature  acl  user  quota
  test       chaos  sim  bench
  inspect    doctor  actor  dump-log  api-versions  generate

  options    --name NAME     the cluster to use, if several are running
             -b HOST:PORT    any Kafka cluster instead of the running one

  learn more    actorlog <command> --help   or   actorlog help options

`
