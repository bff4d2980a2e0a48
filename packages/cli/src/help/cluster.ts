// Examples and notes for the commands that start, stop and check a cluster.

import type { HelpSection } from './help-text.ts'

export const clusterHelp: HelpSection = {
  title: 'Running a cluster',
  commands: {
    start: {
      examples: [
        'actorlog start  # three brokers on ports 9092 to 9094',
        'actorlog start -d --memory --topic orders:6  # in the background, with a topic',
        'actorlog start -d --if-not-running  # in a script: make sure that it runs',
        'actorlog start --brokers 1 --set num.partitions=4',
      ],
      notes: [
        'In a terminal, `k` and Enter kills a broker, and `r` and Enter brings it back. With `-d` the command returns when the cluster is ready. `--timeout` limits only the time until the cluster is ready.',
        'A large directory takes a while, and the command shows how many logs are open. Each replica has a log, and each broker adds its logs to the total when it begins. Without `--timeout`, `start -d` stops the cluster only after 30 s without progress.',
        'If the process of the brokers crashes or is killed, `start` runs it again, also with `-d`. End a cluster with `stop`.',
        'A name has one cluster at a time, and a second start exits with 8. With `--if-not-running`, the second start prints the addresses of the first cluster and exits with 0. It does not apply its own options to that cluster.',
        'The cluster prints a line for each election and for each change of the in-sync replicas. Those of internal topics are summed up, except with `--json` or `--verbose`.',
        'Without dedicated controllers, the brokers are the controllers. With `--port auto`, the console and the schema registry take free ports too. `--console-host` serves without TLS.',
      ],
    },
    demo: {
      examples: ['actorlog demo'],
      notes: ['The cluster has three brokers and the name `demo`.'],
    },
    console: {
      examples: [
        'actorlog console  # of the running cluster',
        'actorlog console -b localhost:9092  # for any Kafka cluster',
      ],
    },
    exec: {
      examples: [
        'actorlog exec --brokers 1 -- npm test',
        'actorlog exec --brokers 1 --topic orders:6 -- pytest -q',
        'actorlog exec -- npx vitest run --reporter=actorlog/vitest  # with the events of each failed test',
        'actorlog exec --fixture  # for a test fixture that starts the cluster itself',
      ],
      notes: [
        'The cluster uses memory and free ports, unless the options say otherwise. The exit code is that of the command, or 127 if the command is not found.',
        'The last line counts the clients, topics, records and groups of the command. If the command fails, the lines before it state facts that may explain why, such as records that nobody read. The end of the history follows them, and the path of an HTML trace with all of it.',
        'The lines are those of the failed tests if the runner reports their times. pytest does that with the wheel, JUnit with the jar, and `go test` with `-json`. The others need `vitest --reporter=actorlog/vitest`, `jest --reporters=actorlog/jest` or `node --import=actorlog/node-test --test`.',
        "The command finds `kafka-topics.sh` and more of Kafka's scripts on its path. `actorlog kafka-topics --help` lists the flags of one.",
      ],
    },
    stop: {
      examples: [
        'actorlog stop',
        'actorlog stop --name demo',
        'actorlog stop --if-running  # in a script: make sure that it is stopped',
      ],
      notes: [
        'The command shows how many logs are closed. Without `--timeout`, it gives up only after 30 s without progress. The cluster then goes on stopping.',
        'It also ends a cluster that is still starting. If the cluster does not respond, `--now` kills its processes within about 3 s.',
      ],
    },
    restart: {
      examples: ['actorlog restart'],
      notes: [
        'A running cluster keeps its flags, variables, ports and terminal. To apply a changed configuration file, use `stop` and `start`.',
        'A stopped or dead cluster starts in the background, with the flags of its last start. If those had a password, give the `start` yourself.',
      ],
    },
    logs: {
      examples: ['actorlog logs -f --tail 20', 'actorlog logs -f --group billing'],
      notes: [
        'The log of a stopped cluster stays until its next start.',
        'On a terminal, the log is text, and also shows topics and groups as they change. A pipe and `--json` get only the lines that the cluster has printed.',
        '`--history` prints the history in place of the log, also for the cluster of `exec`. `--topic`, `--group` and `--client` imply it, and an event must match each of them. Faults pass every filter. With `-f`, it ends when the cluster stops or restarts.',
        'With `--json`, each line of the history has `"event":"history"` and the fields of its event. A line of the kind `omitted` stands for events that were left out.',
      ],
    },
    env: {
      examples: ['eval "$(actorlog env)"'],
      notes: [
        'These are the variables of `exec`. `ACTORLOG_TOKEN` changes at each start. In PowerShell, pipe the output to `Invoke-Expression`.',
      ],
    },
    status: {
      examples: ['actorlog status', 'actorlog status --all'],
      notes: [
        'The output also says why a broker is down, or was down within the last minute. The exit code is 4 if a partition has no leader or the cluster has no controller.',
        'The health is then `unhealthy`. Otherwise it is `under-replicated` if a replica is out of sync, `degraded` if a broker is down or paused, or else `healthy`.',
        'A note says if the brokers were started again after a crash. While a cluster is starting, the command says so and exits with 9.',
      ],
    },
    wait: { examples: [], notes: ['The command waits for 30 s, or for the time of `--timeout`.'] },
    'wait ready': { examples: ['actorlog wait ready --timeout 1m'] },
    'wait leader': {
      examples: ['actorlog wait leader orders 0 --not 2  # until another broker than 2 leads'],
    },
    'wait isr': { examples: ['actorlog wait isr orders 2'] },
    'wait lag': { examples: ['actorlog wait lag billing  # until it has committed everything'] },
    'wait group': {
      examples: [
        'actorlog wait group billing --members 2',
        'actorlog wait group billing --state empty',
      ],
    },
    reset: {
      examples: ['actorlog reset -y'],
      notes: ['Under `actorlog exec`, it empties the cluster that `exec` started.'],
    },
    purge: { examples: ['actorlog purge -y'] },
    doctor: {
      examples: ['actorlog doctor', 'actorlog doctor --dir ./data -p 19092'],
      notes: [
        'It checks Node, the limits of the system, the compression codecs, the disk, `sendfile` and the ports. If a cluster is running, it checks that every advertised address answers.',
        '`-p` checks that one port. A cluster of three brokers also needs the next two, so check each of them.',
      ],
    },
    completion: {
      // The bash 3.2 of macOS reads nothing from `source <(…)`.
      examples: ['eval "$(actorlog completion bash)"', 'actorlog completion fish | source'],
      notes: [
        'Tab completes commands, flags, topics, groups and kinds of entities. The shell is bash, zsh or fish.',
      ],
    },
    'generate prometheus': { examples: ['actorlog generate prometheus > prometheus.yml'] },
    'generate alerts': { examples: ['actorlog generate alerts > alerts.yml'] },
    'generate grafana': { examples: ['actorlog generate grafana > dashboard.json'] },
    'generate kafka-scripts': {
      examples: ['actorlog generate kafka-scripts ./bin'],
      notes: [
        'They are the scripts that `exec` puts on the path, and they run this installation of actorlog. A file that exists is kept.',
      ],
    },
    'generate image': {
      examples: ['actorlog generate image'],
      notes: [
        "The engine needs the image `node:26-slim`. It must reach npm's registry too, unless actorlog was installed for its platform.",
      ],
    },
    'generate completion': {
      examples: ['source <(actorlog generate completion zsh)'],
      notes: ['It is the same as `completion`.'],
    },
  },
}
