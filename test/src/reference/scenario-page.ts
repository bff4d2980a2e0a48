// Writes the page of scenario files, from the comments of their types and the simulator's workloads.
import { AIMS, type FeedParams } from '@actorlog/chaos/plan'
import { workloadKinds } from '@actorlog/simulator'
import { code, link, oneLine, page, sentence, table } from './markdown.ts'
import { type Member, publicApi } from './public-api.ts'

const MOMENTS: Readonly<Record<(typeof AIMS)[number], readonly [when: string, finds: string]>> = {
  commit: [
    "The broker has the commit, or a share consumer's acknowledgement.",
    'A commit before the work.',
  ],
  send: ['The broker has the output.', 'Duplicates.'],
  fetch: [
    'Records are on their way. For a pause it is the same as `work`.',
    'Records that are skipped at a restart.',
  ],
  transaction: [
    "The broker has the transaction's commit.",
    'Offsets that are committed outside the transaction.',
  ],
  processing: [
    'A commit is about to arrive, and a crash keeps it from the broker.',
    'Work that must not be repeated.',
  ],
  work: [
    'The application is between a fetch and the send or commit that follows it.',
    'An instance that goes on with partitions that it has lost.',
  ],
  'held-send': [
    'The sends are kept from the broker until the application commits, for at most 9 s.',
    'A commit before the output is acknowledged.',
  ],
  'held-call': ['The calls to a service are held in the same way.', 'A commit before the write.'],
  call: [
    'A service has executed a call, and a crash loses the response.',
    'Calls that must not be repeated.',
  ],
  'first-commit': [
    'A partition gets its first records while the application is down.',
    'A consumer that starts at the latest offset.',
  ],
  backlog: [
    'The input of 20 s arrives at once while the application is down.',
    'Batches that outlast `max.poll.interval.ms`.',
  ],
}

const EXTRAS: Readonly<Record<keyof NonNullable<FeedParams['every']>, string>> = {
  duplicate:
    'The last record is written again. With `exactly-once`, it must have no second output.',
  aborted: 'A record is written in a transaction that is aborted. It must have no output.',
  tombstone: 'The last key is written with the value null. The application must get past it.',
  malformed: 'Half a value is written, with a key of its own. The application must get past it.',
}

const EXAMPLE = `name: billing
time: 40s
topics: [{ name: orders, partitions: 2 }, { name: invoices, partitions: 2 }]
workloads: [{ kind: feed, params: { topic: orders, rate: 10 } }]
faults:
  - { at: 5s, kind: kill, target: leader of orders-0, for: 3s }
  - { every: 12s, kind: crash-client }
expect: [{ from: orders, to: invoices, by: key, delivery: at-least-once }]`

export function scenarioPage(): string {
  const types = publicApi(['@actorlog/chaos/scenario', '@actorlog/chaos/plan'])
  const rowsOf = (name: string): string[][] => {
    const type = types.find((it) => it.name === name)
    if (type === undefined) throw new Error(`scenarios have no type ${name}`)
    return type.members.flatMap((member) => fieldRows(member, ''))
  }
  const fields = (...names: string[]): string => table(['Field', 'Meaning'], names.flatMap(rowsOf))
  const expectations = rowsOf('ScenarioExpectation')
  const commandAt = expectations.findIndex(([name]) => name === code('command'))
  const parts = [
    '## The file',
    fields('Scenario'),
    '## cluster',
    fields('ScenarioCluster'),
    '## topics',
    fields('ScenarioTopic'),
    '## workloads',
    fields('ScenarioWorkload'),
    '### feed',
    'A feed writes records for your application to read. These are its `params`:',
    table(
      ['Field', 'Meaning'],
      [
        ...rowsOf('FeedParams'),
        [
          '`value`',
          'One template instead of `values`. The default is `{"id":"{{key}}","n":{{n}},"amount":{{random}}}`.',
        ],
        [
          '`file`',
          'A file beside the scenario that has the `values`: one on each line, or formatted JSON objects.',
        ],
      ],
    ),
    "In a template, `{{n}}` counts from 1, `{{random}}` is from 1 to 1,000, `{{timestamp}}` is in milliseconds, and `{{uuid}}` differs for each record. `{{key}}` and `{{topic}}` are those of the record. In an object, `amount: {{random}}` is a number and `id: '{{n}}'` is a string.",
    table(
      ['In `every`', 'The extra record'],
      Object.entries(EXTRAS).map(([kind, text]) => [code(kind), text]),
    ),
    '### http',
    'An `http` workload sends requests to your application under `chaos run`. Each request that gets a 2xx response must reach a topic or a store within `heal.within` after the faults, and any other may. These are its `params`:',
    fields('HttpParams'),
    'The placeholders are those of a feed, with `{{id}}` in place of `{{key}}` and `{{topic}}`. `{{n}}` counts the requests of all `http` workloads, also those that found the application down.',
    '### Workloads of the simulator',
    'These run only in a simulation. A parameter that you leave out has the value shown.',
    workloadKinds.map(workloadEntry).join('\n'),
    '## faults',
    'Each entry has a [kind of fault](faults.md), and exactly one of `at`, `every` and `on`.',
    fields('FaultWords', 'ScenarioMoment', 'ScenarioFault'),
    '### on',
    'The event is either a `place` or an `operation`, as in `on: { operation: commit, nth: 20 }`.',
    fields('ScenarioTrigger'),
    '### after',
    table(
      ['Value', 'The moment', 'What it finds'],
      AIMS.map((aim) => [code(aim), ...MOMENTS[aim]]),
    ),
    '### Targets',
    'Brokers can be named in words: `broker-2`, `controller`, `leader of orders-0`, `follower 1 of orders-0`, `coordinator of billing`, `any`, `minority`, `majority` or `all`. A role is resolved once, when the fault begins. A target can also be an object with one of these fields:',
    fields('BrokerTarget', 'BrokersTarget', 'Target', 'ClientTarget'),
    '`links` has these fields. An end is brokers as above, or `clients`.',
    fields('LinkTarget'),
    '`calls` has these fields:',
    fields('CallTarget'),
    'The target of a disk fault has these fields:',
    fields('DiskTarget'),
    '## heal',
    fields('ScenarioHealing'),
    '## expect',
    'An entry either compares two topics, or runs a command. One that compares topics has these fields:',
    table(['Field', 'Meaning'], expectations.slice(0, commandAt)),
    'A store in `from` or `to` is an object with one of these fields, as in `to: { receiver: PAYMENTS_URL }`:',
    fields('ScenarioStore'),
    'A condition in `where` is a value, a list of values, or an object with these fields:',
    fields('Condition'),
    'An entry that runs a command can check anything else, such as totals:',
    table(['Field', 'Meaning'], expectations.slice(commandAt)),
  ]
  const titles = parts.filter((part) => part.startsWith('## ')).map((part) => link(part.slice(3)))
  return page('Scenario files', 'the types in packages/chaos, and test/src/reference', [
    'A scenario tells `actorlog chaos run` and `actorlog sim` which cluster to start, which records to write, which faults to inject, and what must hold afterwards. It is written in YAML or JSON. A duration is text such as `500ms` or `10s`, or a number of milliseconds. Values can take [variables from the environment](configuration.md#variables-in-files).',
    `\`\`\`yaml\n${EXAMPLE}\n\`\`\``,
    titles.join(' · '),
    ...parts,
  ])
}

function fieldRows({ name, comment, members }: Member, prefix: string): string[][] {
  const below = members.flatMap((member) => fieldRows(member, `${prefix}${name}.`))
  return [[code(prefix + name), oneLine(comment)], ...below]
}

function workloadEntry({ name, summary, params }: (typeof workloadKinds)[number]): string {
  const values = Object.entries(params).map(([param, { mild }]) => code(`${param}: ${mild}`))
  return `- **${code(name)}**: ${sentence(summary)}${values.length > 0 ? ` It takes ${values.join(', ')}.` : ''}`
}
