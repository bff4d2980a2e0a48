// Examples and notes for the commands that work with records, topics, groups, schemas and entities.

import type { HelpSection, HelpText } from './help-text.ts'

export const recordsHelp: HelpSection = {
  title: 'Records',
  commands: {
    produce: {
      examples: [
        'echo hello | actorlog produce orders',
        `echo 'cart-1:{"total":9.5}' | actorlog produce orders -K :  # with a key`,
        'actorlog produce orders --ndjson --file records.ndjson',
        'actorlog produce orders --whole --file order.json  # one record from a whole file',
        'actorlog produce --resend orders:0:47  # the same record again',
      ],
      notes: [
        "By default each line is one value; `\\n`, `\\r\\n` and `\\r` end a line. The bytes are stored as they are, unless the input begins with a byte order mark: then its text is stored as UTF-8. With `-K`, blank lines are skipped, and any other line without the separator is an error. `-D '\\n'` and `--whole` keep carriage returns and byte order marks. Delimiters and formats know the escapes `\\n \\r \\t \\0 \\\\ \\xNN`.",
        'With `--ndjson`, a line has `value` (or kcat\'s `payload`), and may have `key`, `headers`, `timestamp` (or `ts`), `partition` and `topic`. Any other field is an error. A key or value is a string, `{"base64":"…"}` for bytes, or other JSON, which is stored as its text without white space. A `value` of `null` is a tombstone. `headers` is an object of names and values, or a list of `{"key":…,"value":…}`. A timestamp is milliseconds since 1970, or an ISO time with its zone. One of ten digits is read as seconds, unless the line has an `offset`, as those of `consume` do. An object may also be indented, from a line `{` to a line `}`. The topic of the command overrides that of a line, and `-p -1` ignores the partitions of the lines. To send each whole line as a value, leave `--ndjson` out.',
        '`--resend` copies the key, value and headers byte for byte, and gives the record a new timestamp. The record stays in its partition, unless it gets another topic, another key or `-p`. A dead letter that goes back to its topic returns to the partition that its headers name. The dead letter of a record that was late in a processor is refused.',
        'The command prints the partition and offset of each record. At the first bad line or refused record it stops reading, and says how many records were written. Records that were already on their way may follow a refused one.',
      ],
    },
    consume: {
      examples: [
        'actorlog consume orders  # from the start, until Ctrl-C',
        "actorlog consume orders -e --tail 5 -f '%k %v\\n'  # the last five of each partition",
        "actorlog consume orders -o @-1h --where 'value.total > 9'",
        'actorlog consume orders -e --filter-field customer.id=42 --key-format int64',
        'actorlog consume orders -g billing',
        'actorlog consume orders --proto order.proto --proto-message shop.Order',
      ],
      notes: [
        "`-o` takes `start`, `end`, an offset (`47`), a distance from the start (`+2`), the last records (`-3`), or a range without its end (`2:5`, `:5`, `2:end`). An offset outside the log reads from the nearest end, with a warning. `@TIME` and `@FROM:TO` go by time: `2026-12-24T10:00Z`, `-1h`, milliseconds since 1970, or seconds with ten digits. A time without a zone is local, and a date alone is UTC. kcat's `s@MS` and `e@MS` work too. Digits that look like another unit or like a date are read as milliseconds, with a warning.",
        'A record is printed if it meets all filters, and `-n` counts the printed ones. In a filter, `*` is any text and `?` is one character. `--where` sees `key`, `value`, `headers`, `topic`, `partition`, `offset` and `timestamp`; `value` is parsed if it is JSON or has a schema, and `timestamp` is a `Date`: `timestamp > new Date("2026-12-24T10:00Z")`. Integers beyond 2^53 are compared exactly: in the expression and in plain JSON they are bigints.',
        '`--filter-text` ignores case. The filters find text however JSON has escaped it, so `AT&T` finds `"AT\\u0026T"`. They find binary data also by its bytes, such as `00 00 00 2a`. `--filter-field` takes a path with dots into a JSON or decoded value. An array stands for each of its items, and a path without `=` only has to exist. `-o @FROM:TO` ends at the first record of TO or later, while `--filter-since` and `--filter-until` judge each record. Use those if timestamps are out of order.',
        '`--key-format` and `--value-format` read big-endian numbers, and a UUID as text or as 16 bytes. Filters see the result. A record that does not fit is printed as bytes, and the exit code is 6.',
        "`-f` prints exact bytes: `%t` topic, `%p` partition, `%o` offset, `%e` leader epoch, `%d` timestamp, `%k` key, `%v` value, `%h` headers, `%K` and `%V` sizes, `%H` number of headers. `%v{hex}`, `%v{base64}`, `%v{json}` and kcat's `%s %S %R %T` work too.",
        'The other outputs are JSON, in which bytes that are not UTF-8 become `{"base64":"…"}`. Avro, Protobuf and framed JSON are decoded for the filters and for the default output. With `--proto`, a record that does not fit is printed as bytes, and the exit code is 6.',
      ],
    },
    snapshot: {
      examples: [],
      notes: [
        'A snapshot holds the topics of a running cluster with their settings, their committed records, and the offsets of the groups. It holds no users, ACLs, quotas, or settings of brokers and groups.',
      ],
    },
    'snapshot save': {
      examples: [
        'actorlog snapshot save seeded',
        'actorlog snapshot save ./seed.gz  # a file for your repository',
      ],
    },
    'snapshot list': { examples: ['actorlog snapshot list'] },
    'snapshot restore': {
      examples: ['actorlog snapshot restore seeded -y'],
      notes: [
        'Stop consumers and producers first. If a restore fails, the old topics stay or are loaded back from the snapshot `before-restore-…`.',
      ],
    },
    'snapshot delete': { examples: ['actorlog snapshot delete seeded'] },
    'txn list': { examples: ['actorlog txn list --state Ongoing --older-than 1m'] },
    'txn describe': { examples: ['actorlog txn describe billing-1'] },
    'txn abort': {
      examples: [
        'actorlog txn abort billing-1',
        'actorlog txn abort -t orders -p 0 --start-offset 47',
      ],
    },
    'txn commit': {
      examples: ['actorlog txn commit -t orders -p 0 --start-offset 47'],
      notes: ['Use it only for a transaction that you know to be committed.'],
    },
  },
}

export const topicsHelp: HelpSection = {
  title: 'Topics and groups',
  commands: {
    'topic create': {
      examples: [
        'actorlog topic create orders -p 6',
        'actorlog topic create users -c cleanup.policy=compact --if-not-exists',
      ],
    },
    'topic list': {
      examples: ['actorlog topic list'],
      notes: [
        'The count leaves out transaction markers, aborted records, and records that were deleted or compacted away. To find those, the command reads up to about 16 MiB from each broker. A count with `<=` is an upper bound: the log was too long to read, or a transaction is open. `-` means that a leader did not respond.',
      ],
    },
    'topic describe': { examples: ['actorlog topic describe orders'] },
    'topic alter': { examples: ['actorlog topic alter orders -p 12 -c retention.ms=3600000'] },
    'topic config': {
      examples: [
        'actorlog topic config orders --all',
        'actorlog topic config orders retention.ms=3600000',
      ],
    },
    'topic trim': {
      examples: [
        'actorlog topic trim orders -y  # all records; the topic stays',
        'actorlog topic trim orders -p 0 --before 100',
      ],
      notes: ["The topic's `cleanup.policy` must include `delete`."],
    },
    'topic delete': {
      examples: [
        'actorlog topic delete orders -y',
        "actorlog topic delete -r 'test-.*'  # lists the topics that match, then asks",
      ],
      notes: [
        "A pattern never matches Kafka's internal topics. It deletes the registry's `_schemas` only if it names that topic, as `'test-.*|_schemas'` does.",
      ],
    },
    'group list': {
      examples: [
        'actorlog group list',
        'actorlog group list --topic orders  # with their lag in it',
      ],
    },
    'group describe': { examples: ['actorlog group describe billing'] },
    'group seek': {
      examples: [
        'actorlog group seek billing --to -2h  # shows what would change',
        'actorlog group seek billing --to start --execute',
      ],
    },
    'group delete': { examples: ['actorlog group delete billing -y'] },
    'group offset-delete': { examples: ['actorlog group offset-delete billing orders -y'] },
  },
}

export const schemasHelp: HelpSection = {
  title: 'Schemas',
  commands: {
    'schema list': { examples: ['actorlog schema list', 'actorlog schema list orders-value'] },
    'schema get': { examples: ['actorlog schema get orders-value', 'actorlog schema get --id 1'] },
    'schema create': { examples: ['actorlog schema create orders-value order.avsc'] },
    'schema check': { examples: ['actorlog schema check orders-value order.avsc'] },
    'schema delete': { examples: ['actorlog schema delete orders-value 1 -y'] },
    'schema serve': { examples: ['actorlog schema serve -b localhost:9092 -p 8081'] },
  },
}

const settling = (verb: string): HelpText => ({
  examples: [
    `actorlog entity ${verb} order o-17  # all that has failed for one entity`,
    `actorlog entity ${verb} order --offset 4  # one dead letter`,
    `actorlog entity ${verb} order o-17 --blocked  # only the message that holds the entity up`,
    `actorlog entity ${verb} order --all`,
  ],
  notes: ['The exit code is 9 if the id or the offset has no failed message.'],
})

export const entitiesHelp: HelpSection = {
  title: 'Entities',
  commands: {
    'entity list': {
      examples: ['actorlog entity list', 'actorlog entity list order  # its partitions'],
      notes: ['Each kind is shown with its owners, backlog, timers and dead letters.'],
    },
    'entity ids': {
      examples: [
        'actorlog entity ids order',
        'actorlog entity ids order --prefix eu- --limit 100 --after eu-0417  # the next page',
      ],
      notes: [
        'It lists the entities that have a state, a timer or a waiting message. Each page reads the whole changelog topic, so no process needs to run the kind.',
      ],
    },
    'entity get': {
      examples: ['actorlog entity get order o-17'],
      notes: [
        'The state is read from the changelog topic, so no process needs to run the kind. The exit code is 9 if the entity has no state. With `--json`, a Map is a list of pairs, a Set is a list, and bytes are `{"base64":"…"}`.',
      ],
    },
    'entity delete': {
      examples: ['actorlog entity delete order o-17'],
      notes: [
        "The entity's earlier messages are handled first. Those that are held or would be retried become dead letters. If no process has deleted it within 3 s, the command says that the deletion is waiting, and `done` is false with `--json`. The exit code is 9 if nothing is stored for the id.",
      ],
    },
    'entity dead-letters': {
      examples: [
        'actorlog entity dead-letters  # of all kinds',
        'actorlog entity dead-letters order  # of one kind',
        'actorlog entity dead-letters order o-17 --json',
      ],
    },
    'entity retry': settling('retry'),
    'entity skip': settling('skip'),
  },
}

const OF_DECISION =
  'The command returns once the cluster has stored the message. The exit code is 9 if there is no such run, and 4 if the run'

export const workflowsHelp: HelpSection = {
  title: 'Workflows',
  commands: {
    'workflow list': {
      examples: [
        'actorlog workflow list  # the numbers of runs, by status',
        'actorlog workflow list order --status failed',
      ],
      notes: [
        'The runs are read from the whole changelog topic, so no process needs to run the workflow. `actorlog entity list` shows its owners and backlog, as those of the kind `workflow.NAME`.',
      ],
    },
    'workflow get': {
      examples: ['actorlog workflow get order o-17'],
      notes: [
        'Each step is shown with its last five failed attempts. Long results of steps are cut off, except with `--json`. The exit code is 9 if there is no such run.',
      ],
    },
    'workflow signal': {
      examples: [
        'actorlog workflow signal order o-17 review true',
        `actorlog workflow signal order o-17 address '{"city":"Oslo"}'`,
      ],
      notes: ['The value is JSON, and `undefined` if it is left out.', `${OF_DECISION} has ended.`],
    },
    'workflow cancel': {
      examples: ['actorlog workflow cancel order o-17'],
      notes: [`${OF_DECISION} has ended, or was told to cancel already.`],
    },
    'workflow retry': {
      examples: ['actorlog workflow retry order o-17'],
      notes: [
        'A held run is replayed, and a step that waits for its next attempt is attempted now. A failed run is replayed, and the steps that have failed it get their attempts again, also in its children.',
        `${OF_DECISION} has nothing to retry.`,
      ],
    },
    'workflow check': {
      examples: ['actorlog workflow check ./dist/order.js -b kafka:9092'],
      notes: [
        'It imports each module, and replays the open runs of the workflows that it exports. No step is run, and nothing is written. The runs that would be held are grouped by their first difference. Each difference is shown with its id for `workflow accept`, and with the new and the stored value.',
        'The exit code is 4 if any run would be held. There is no time limit unless you give `--timeout`.',
      ],
    },
    'workflow accept': {
      examples: [
        'actorlog workflow accept order --difference gdmwtz08 --module ./dist/order.js  # before the deployment',
        'actorlog workflow accept order --all  # after it',
        'actorlog workflow accept order o-17',
      ],
      notes: [
        'With `--module`, the command replays the open runs with that code. Without it, the processes that run the workflow replay them. It prints the differences that it accepts, and any other difference still holds a run.',
        'The exit code is 4 if nothing was accepted, and 6 if some runs would still be held, as when the code throws. There is no time limit unless you give `--timeout`.',
      ],
    },
  },
}

const unblocking = (verb: string, note: string): HelpText => ({
  examples: [
    `actorlog processor ${verb} revenue north  # all that has failed for one key`,
    `actorlog processor ${verb} revenue --offset 4  # one dead letter`,
    `actorlog processor ${verb} revenue north --blocked  # only what holds the key up`,
    `actorlog processor ${verb} revenue --all`,
  ],
  notes: [`${note} The exit code is 9 if nothing has failed for the key or at the offset.`],
})

export const processorsHelp: HelpSection = {
  title: 'Processors',
  commands: {
    'processor list': {
      examples: ['actorlog processor list'],
      notes: ['WAITING counts the records behind blocked keys, which are no part of the lag.'],
    },
    'processor describe': { examples: ['actorlog processor describe revenue'] },
    'processor get': {
      examples: ['actorlog processor get revenue north', 'actorlog processor get sums 0x0000002a'],
      notes: [
        'Give a key that is no text as `0x` and its bytes in hex. The command reads the whole changelog topic, so no process needs to run the processor. The exit code is 9 if nothing is stored for the key.',
      ],
    },
    'processor dead-letters': {
      examples: [
        'actorlog processor dead-letters',
        'actorlog processor dead-letters revenue north',
      ],
    },
    'processor retry': unblocking(
      'retry',
      'The record of a dead letter is sent to the input again, unless that would give a wrong result.',
    ),
    'processor skip': unblocking('skip', 'What blocks a key becomes a dead letter.'),
  },
}
