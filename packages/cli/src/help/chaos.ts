// Examples and notes for the commands that inject faults.

import type { HelpSection } from './help-text.ts'

export const chaosHelp: HelpSection = {
  title: 'Faults',
  commands: {
    'chaos run': {
      examples: [
        'actorlog chaos run -- node billing.js  # the standard faults',
        'actorlog chaos run --battery quick -- node billing.js  # the faults that find most bugs',
        'actorlog chaos run --quick -- node billing.js  # no faults, only unsafe settings',
        'actorlog chaos run --feed orders=orders.jsonl -- node billing.js  # with your records',
        'actorlog chaos run --database DATABASE_URL -- node app.js  # it writes to PostgreSQL, MySQL, MongoDB or SQLite',
        `actorlog chaos run --service REDIS_URL --stored 'redis-cli hkeys invoices' -- node app.js`,
        'actorlog chaos run --receiver PAYMENTS_URL -- node app.js  # it calls an HTTP API',
        'actorlog chaos run --tls --sasl app:secret --port 9092 -- ./billing',
        'actorlog chaos run billing.yaml -- java -jar billing.jar',
      ],
      notes: [
        'The command starts a cluster and your application, injects faults, heals them, and checks what the application sent, fetched and committed. The application may be in any language, and only has to connect to `KAFKA_BROKERS`.',
      ],
    },
    'chaos kill': {
      examples: ['actorlog chaos kill 2', 'actorlog chaos kill controller --for 10s'],
    },
    'chaos pause': { examples: ['actorlog chaos pause 2 --for 10s'] },
    'chaos resume': { examples: ['actorlog chaos resume 2'] },
    'chaos restart': { examples: ['actorlog chaos restart 2'] },
    'chaos cut': { examples: ['actorlog chaos cut 1 3', 'actorlog chaos cut 1 clients --for 10s'] },
    'chaos heal': { examples: ['actorlog chaos heal'] },
    'chaos delay': { examples: ['actorlog chaos delay 1 clients 200ms --for 30s'] },
    'chaos drop': { examples: ['actorlog chaos drop 1 2 10%'] },
    'chaos throttle': { examples: ['actorlog chaos throttle 1 clients 1mb/s'] },
    'chaos duplicate': { examples: ['actorlog chaos duplicate 1 clients 10%'] },
    'chaos corrupt': { examples: ['actorlog chaos corrupt 1 clients 10%'] },
    'chaos disk': {
      examples: ['actorlog chaos disk 2 full --for 10s', 'actorlog chaos disk 2 slow 200ms'],
    },
    'chaos clock': { examples: ['actorlog chaos clock 2 +5s'] },
    'chaos respond': {
      examples: ['actorlog chaos respond Produce NOT_ENOUGH_REPLICAS --topic orders --times 3'],
    },
    'chaos inject': {
      examples: [
        "actorlog chaos inject kill 'leader of orders-0' --for 10s",
        'actorlog chaos inject slow 2 -p factor=10',
      ],
    },
    'chaos random': { examples: ['actorlog chaos random --every 10s --for 5m'] },
    'chaos list': { examples: ['actorlog chaos list'] },
    'chaos faults': { examples: ['actorlog chaos faults network'] },
    'chaos env': { examples: ['eval "$(actorlog chaos env)"'] },
    sim: {
      examples: [
        'actorlog sim --seeds 20  # random scenarios',
        'actorlog sim --example > scenario.yaml',
        'actorlog sim scenario.yaml -- node app.mjs  # your application in the simulation',
      ],
      notes: ['With `--timeout`, the seeds that finished in time decide the exit code.'],
    },
  },
}
