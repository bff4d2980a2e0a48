// The rows of the page of limits. A value names the constant or the setting that enforces it. So after a constant has
// changed, the page is not current, and after it was renamed or moved, the page cannot be generated.
import { asCount, asSize, asTime, count, setting, size, time } from './limit-values.ts'
import { constantOf } from './source-constants.ts'

interface Section {
  readonly title: string
  readonly introduction?: string
  readonly rows: readonly (readonly [limit: string, value: string, pastIt: string])[]
}

/** The caller's thread is one of the threads of a system. */
function workersMax(): number {
  const SOURCES_MAX = constantOf('packages/sharedarraybuffer-ringbuffer/src/wake.ts', 'SOURCES_MAX')
  return constantOf('runtime/src/threads/topology.ts', 'THREADS_MAX', { SOURCES_MAX }) - 1
}

const CONTAINERS = 'packages/container-stand-in/src/decisions/limits.ts'
const SURVEYOR = 'packages/chaos-run/src/stores/surveyor.ts'
const FINDINGS = 'packages/chaos-run/src/database/findings.ts'
const SESSION = 'packages/chaos-run-live/src/database/session.ts'

export function limitSections(): Section[] {
  return [
    {
      title: 'The size of a cluster',
      introduction:
        'Topics and partitions are limited only by memory, and do not each need [an open file](platforms.md#open-files). The benchmarks use up to 10,000 partitions with three replicas. [Performance](performance.md) says how much memory a cluster uses. All brokers run in one process, so a cluster [does not survive its machine](../overview.md#is-it-for-production).',
      rows: [
        [
          'Threads of a cluster. A broker uses one, or `--threads-per-broker`, and a dedicated controller uses one',
          count('packages/broker/src/start-threads.ts', 'THREADS_MAX'),
          'The cluster does not start. Adding a broker fails with `LIMIT_REACHED`',
        ],
        [
          'Brokers of a cluster on your own thread',
          count('packages/broker/src/membership/membership.ts', 'BROKERS_MAX'),
          'The same',
        ],
        [
          'Dedicated controllers',
          count('packages/cli/src/start/start-flags.ts', 'controllersMax'),
          'The cluster does not start',
        ],
        [
          'Records in memory',
          'half of the memory of the machine or container, in equal shares for the brokers',
          'The broker has a full disk. A cluster on your own thread, the default of `Cluster.start()`, has no such limit',
        ],
        [
          'Connections of a broker',
          count('actors/src/network/acceptor.ts', 'CONNECTIONS_MAX'),
          'Further connections are closed',
        ],
        [
          'Connections that wait beyond `max.connections`, if you set it',
          count('actors/src/network/acceptor.ts', 'BACKLOG_MAX'),
          'Further connections are closed',
        ],
      ],
    },
    {
      title: 'Records',
      rows: [
        [
          'A batch of records, after compression',
          setting('max.message.bytes', asSize),
          '`MESSAGE_TOO_LARGE`',
        ],
        [
          'A batch, whatever `max.message.bytes` allows',
          size('packages/records/src/batch-rules.ts', 'BATCH_BYTES_MAX'),
          '`MESSAGE_TOO_LARGE`. If a directory of Apache Kafka has such a batch, followers cannot copy it',
        ],
        [
          'The records in the response to a consumer, whatever `fetch.max.bytes` allows',
          size('packages/records/src/batch-rules.ts', 'BATCH_BYTES_MAX'),
          'The next fetch gets the rest',
        ],
        [
          'The records in the response to a follower, whatever `replica.fetch.response.max.bytes` allows',
          `${size('actors/src/peers/replica-fetcher.ts', 'ANSWER_BYTES_MAX')}, or one batch`,
          'The same',
        ],
        [
          'A batch, if its topic has smaller segments',
          setting('segment.bytes', asSize),
          '`RECORD_LIST_TOO_LARGE`',
        ],
        [
          'A batch after decompression',
          size('packages/records/src/compression/index.ts', 'INFLATED_BYTES_MAX'),
          "`MESSAGE_TOO_LARGE`. If a directory of Apache Kafka has such a batch, actorlog's consumers stop there and the partition is not compacted. Other clients can read the batch",
        ],
        [
          'A decompressed batch that the broker must compress again, as for another `compression.type`',
          `${size('actors/src/partition/replica-log.ts', 'REWRITTEN_BYTES_MAX')}, or four times \`max.message.bytes\` if that is more`,
          '`MESSAGE_TOO_LARGE`',
        ],
        [
          'Records in a compressed batch',
          `${count('packages/records/src/validate-batch.ts', 'RECORDS_MAX')}, or as many as the batch has bytes`,
          '`MESSAGE_TOO_LARGE`',
        ],
        [
          'The window of zstd (`windowLog`)',
          size('packages/records/src/compression/zstd.ts', 'WINDOW_BYTES_MAX'),
          '`INVALID_RECORD`',
        ],
        [
          'How far a timestamp is in the future',
          setting('message.timestamp.after.max.ms', asTime),
          '`INVALID_TIMESTAMP`',
        ],
        ['A timestamp or a producer id', '2^53 - 1', '`INVALID_RECORD`'],
      ],
    },
    {
      title: 'Groups and transactions',
      introduction:
        'Groups other than share groups have no limit of members, unless you set `group.max.size`, `group.consumer.max.size` or `group.streams.max.size`.',
      rows: [
        [
          'Members of a share group',
          setting('group.share.max.size', asCount),
          '`GROUP_MAX_SIZE_REACHED`',
        ],
        [
          'Share consumers that read from one broker',
          setting('group.share.max.share.sessions', asCount),
          "`SHARE_SESSION_LIMIT_REACHED`, which actorlog's consumer retries",
        ],
        [
          "Offsets from a share group's oldest unfinished record to its newest delivered record",
          setting('share.partition.max.record.locks', asCount),
          'Later records wait',
        ],
        ['A committed offset', 'below 2^53 - 1', '`INVALID_COMMIT_OFFSET_SIZE`'],
        [
          'Characters in the metadata of a commit',
          setting('offset.metadata.max.bytes', asCount),
          '`OFFSET_METADATA_TOO_LARGE`',
        ],
        [
          'Active tasks of a streams group',
          count('packages/groups/src/streams/internal-topics.ts', 'TASKS_MAX'),
          '`STREAMS_INVALID_TOPOLOGY`',
        ],
        [
          'Subtopologies and topic names of a streams group',
          count('packages/groups/src/streams/heartbeat-request.ts', 'TOPOLOGY_ENTRIES_MAX'),
          '`STREAMS_INVALID_TOPOLOGY`',
        ],
        [
          'The timeout of a transaction',
          setting('transaction.max.timeout.ms', asTime),
          '`INVALID_TRANSACTION_TIMEOUT`',
        ],
        [
          'Requests that wait for one partition of `__transaction_state`',
          count('packages/transactions/src/coordinator.ts', 'WAITING_MAX'),
          '`COORDINATOR_NOT_AVAILABLE`, which producers retry',
        ],
        [
          "Writes to one partition that wait for a check by their transaction's coordinator",
          count('packages/transactions/src/verification.ts', 'HELD_MAX'),
          '`NOT_ENOUGH_REPLICAS`, which producers retry',
        ],
        [
          "A group's regular expression, compiled",
          `${count('packages/bytes/src/re2.ts', 'PROGRAM_SIZE_MAX')} instructions`,
          '`INVALID_REGULAR_EXPRESSION`',
        ],
      ],
    },
    {
      title: 'The client',
      rows: [
        [
          "A record, if you set the producer's `requestBytes`",
          'that option',
          '`MESSAGE_TOO_LARGE`',
        ],
        [
          "Records that wait outside a producer's full buffer, and so the records of one `sendBatch`",
          count('packages/client/src/producer/kafka-producer.ts', 'waitingMax'),
          '`BUFFER_EXHAUSTED`. No record of the call is sent',
        ],
        [
          "Topics that match a consumer's regular expressions",
          count('packages/client/src/consumer/subscription.ts', 'matchesMax'),
          '`INVALID_ARGUMENT`',
        ],
        [
          '`concurrency` of `consumer.run`',
          count('packages/client/src/consumer/run-options.ts', 'concurrencyMax'),
          '`INVALID_ARGUMENT`',
        ],
        [
          'The time of `onAssigned` or `onRevoked`',
          '`maxPollInterval`',
          'The consumer fails with `TIMED_OUT`',
        ],
        [
          "How far `consumer.run` gets ahead of a partition's oldest record that is not done",
          `${count('packages/client/src/consumer/run.ts', 'aheadMin')} records, or \`concurrency\` if that is more`,
          'Later records wait',
        ],
      ],
    },
    {
      title: 'Actors',
      rows: [
        ['Worker threads of a `System`', asCount(workersMax()), '`ACTOR_INVALID_ARGUMENT`'],
        [
          'Those workers, together with the `threads` of all its pools',
          asCount(workersMax()),
          '`system.pool` rejects with `ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'Members of a pool',
          count('runtime/src/actors/system/pools/pool-options.ts', 'POOL_SIZE_MAX'),
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'Messages that wait on one thread for room in a mailbox',
          count('runtime/src/actors/delivery/channel.ts', 'WAITING_MAX'),
          '`ACTOR_OVERLOADED`',
        ],
        [
          'Published messages that wait for one [subscriber](actors.md#broadcasts), beyond its capacity',
          count('runtime/src/actors/life/broadcasts/subscriber.ts', 'SURPLUS_MAX'),
          "A dead letter with the reason `'full'`",
        ],
        [
          'The same for all subscribers of a thread, if other messages come between them',
          count('runtime/src/actors/life/broadcasts/subscriber.ts', 'SURPLUS_SERIES_MAX'),
          'The same',
        ],
        [
          'Subscriptions of one actor',
          count('runtime/src/actors/life/broadcasts/subscriptions.ts', 'SUBSCRIPTIONS_MAX'),
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'Characters in the key of an actor or a broadcast',
          count('runtime/src/actors/definitions/keys.ts', 'KEY_CHARACTERS_MAX'),
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'Tells of one durable handler',
          count('runtime/src/actors/delivery/channel.ts', 'WAITING_MAX'),
          '`tell` throws `ACTOR_OVERLOADED`',
        ],
        [
          "A sender's unfinished messages at one actor",
          size('runtime/src/actors/delivery/sender-pace.ts', 'LIMIT_BYTES'),
          'The promise of the next tell waits',
        ],
        [
          'Messages that one actor has [stashed, deferred or streaming](actors.md#back-pressure)',
          `${count('runtime/src/actors/api/spawn-settings.ts', 'STASH_CAPACITY')} (\`mailbox.stashCapacity\`)`,
          'An ask fails with `ACTOR_OVERLOADED`. A tell is kept, and the promise of the next tell waits',
        ],
        [
          'Tells that a [full stash](actors.md#back-pressure) still keeps',
          count('runtime/src/actors/api/options.ts', 'STASH_SURPLUS_MAX'),
          "A dead letter with the reason `'full'`",
        ],
        [
          'Output of a worker thread that the main thread has not printed yet',
          size('runtime/src/threads/output.ts', 'UNPRINTED_BYTES_MAX'),
          'The worker keeps further lines, as it does those beyond 2,000 in one turn of its event loop. They are lost with a thread that ends in native code, or by `killWorker`',
        ],
        [
          'Timers of one actor',
          count('runtime/src/actors/life/instance.ts', 'TIMERS_MAX'),
          '`ACTOR_OVERLOADED`',
        ],
        ['Nesting of a message', "what the thread's stack allows", '`ACTOR_NOT_ENCODABLE`'],
        [
          'An event of a durable actor, or a state that is written whole',
          'one record',
          '`ACTOR_FAILED`, and the actor keeps its state. A larger snapshot only gives a warning, and is not stored',
        ],
        [
          "A thread's index of the snapshots of one journal",
          size('packages/durable-actors/src/snapshot-reader.ts', 'INDEX_BYTES_MAX'),
          'Each recovery also reads the part of its partition that the index lacks',
        ],
        [
          "Jobs that one thread has in a pool's [shared queue](actors.md#pools)",
          count('runtime/src/actors/transport/job-queue.ts', 'SPARE_SLOTS'),
          "Further jobs wait on the sender's thread",
        ],
        [
          "Arguments of one thread's jobs in the shared queues",
          `${size('runtime/src/actors/transport/job-values.ts', 'MEMORY_BYTES')}, and ${size('runtime/src/actors/transport/job-values.ts', 'VALUE_BYTES_MAX')} for one job`,
          'The same',
        ],
        [
          "The start of a worker's or broker's thread",
          time('runtime/src/threads/supervisor.ts', 'START_TIMEOUT_MS'),
          'The start fails',
        ],
        [
          "The import of an actor's module",
          '`handlerTimeout` or `askTimeout`, whichever is longer',
          '`spawn` rejects with `ACTOR_HANDLER_TIMEOUT`',
        ],
        [
          'How long that import may block its thread',
          time('runtime/src/threads/vitals.ts', 'IMPORT_MS_MIN'),
          'The thread restarts',
        ],
      ],
    },
    {
      title: 'Entities',
      introduction:
        "If a limit makes a handler fail, its ask rejects with `ACTOR_FAILED`, and the code in the table is that of the `cause`. An entity is *busy* while an `async` handler of that entity is running. A message that does not fit into its partition's queue is *deferred*: it is stored with the states, and handled later in its order. No message is lost when a partition stops reading.",
      rows: [
        [
          'States, timers and idempotency keys',
          'the heap, or the disk with a [`stateDir`](deploying.md#the-state-directory)',
          'A full heap kills the worker at each start, or your process with `workers: 0`. A full disk makes the partition fail',
        ],
        [
          '`partitions` of a kind',
          count('packages/entities/src/definition.ts', 'PARTITIONS_MAX'),
          '`entity` throws',
        ],
        [
          'An id',
          `${size('packages/stateful-engine/src/messages/limits.ts', 'ID_BYTES_MAX')}, without NUL`,
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'An idempotency key, or the name of a timer',
          `${size('packages/stateful-engine/src/messages/limits.ts', 'NAME_BYTES_MAX')}, without NUL`,
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          "The time for which a client's retry of a call is recognized",
          time('packages/entities/src/store/taken-batches.ts', 'KEEP_MS'),
          'A later copy without an idempotency key is applied again',
        ],
        [
          'Handlers in a chain of asks',
          count('packages/stateful-engine/src/messages/limits.ts', 'CHAIN_MAX'),
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'Characters of a cron expression',
          count('packages/entities/src/store/ticks.ts', 'EXPRESSION_LENGTH_MAX'),
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'Ids on a page of `entityIds`',
          count('packages/entities/src/tools/ids.ts', 'LIMIT_MAX'),
          '`ACTOR_INVALID_ARGUMENT`',
        ],
        [
          'A message, a state, a result, or a record of `this.send`',
          size('packages/stateful-engine/src/messages/limits.ts', 'VALUE_BYTES_MAX'),
          '`ACTOR_NOT_ENCODABLE`',
        ],
        [
          'Messages, records and timers of one handler',
          `${count('packages/stateful-engine/src/messages/limits.ts', 'EFFECTS_MAX')}, with ${size('packages/stateful-engine/src/messages/limits.ts', 'EFFECT_BYTES_MAX')}`,
          '`ACTOR_OVERLOADED`',
        ],
        [
          'Open calls of one thread',
          `${count('packages/stateful-engine/src/messages/limits.ts', 'OPEN_CALLS_MAX')}, with ${size('packages/stateful-engine/src/messages/limits.ts', 'OPEN_CALL_BYTES_MAX')}`,
          '`ACTOR_OVERLOADED`',
        ],
        [
          'Messages of one busy entity in memory',
          count('packages/stateful-engine/src/messages/limits.ts', 'MAILBOX_MAX'),
          'An ask from outside a handler fails with `ACTOR_OVERLOADED`. Other messages wait',
        ],
        [
          'Answers that are stored for a retry of the handler that asked',
          `up to ${size('packages/entities/src/handler/asks.ts', 'SENT_BYTES + SENT_BYTES_MORE')}`,
          'The retry asks again, and [gets the first answer](entities.md#when-the-handler-runs-again)',
        ],
        [
          'Busy entities of a partition',
          `${count('packages/entities/src/definition.ts', 'CONCURRENCY')} (\`concurrency\`)`,
          'Further entities wait',
        ],
        [
          'The queue of a partition',
          `${count('packages/stateful-engine/src/messages/limits.ts', 'WAITING_MAX')} messages, with ${size('packages/stateful-engine/src/messages/limits.ts', 'WAITING_BYTES_MAX')}`,
          'Further messages are deferred. If `concurrency` is used up too, the partition stops reading, unless a handler waits for an ask',
        ],
        [
          'Blocked entities of a kind that a calling thread knows of',
          count('packages/entities/src/calls/blockers.ts', 'NOTICES_MAX'),
          'The timeout of an ask does not name the blocking message',
        ],
        [
          'Messages of a partition that wait for a retry',
          `${size('packages/entities/src/mailbox/mailboxes.ts', 'INACTIVE_BYTES_MAX')} beside the queue`,
          'A warning, and the partition stops reading',
        ],
        [
          'Deferred messages of one thread, without a `stateDir`',
          'a quarter of its heap',
          "A warning, and the partition stops reading. If a handler's ask then times out, the partition fails with `ACTOR_OVERLOADED`",
        ],
        [
          '`concurrency` of a kind',
          count('packages/stateful-engine/src/messages/limits.ts', 'WAITING_MAX'),
          '`entity` throws',
        ],
        [
          'Asks of a handler that may come in another order when it runs again',
          `the first ${count('packages/stateful-engine/src/messages/ask-numbers.ts', 'MADE_MAX')}`,
          'Later asks must keep their order',
        ],
      ],
    },
    {
      title: 'Workflows',
      introduction:
        'The limits of entities apply too. A waiting run may be dropped from memory. It is then replayed when it goes on, which costs only time.',
      rows: [
        [
          'The name of a step or a signal, or all names of one `receive`',
          size('packages/stateful-engine/src/messages/limits.ts', 'NAME_BYTES_MAX'),
          'An error',
        ],
        [
          'An input, a signal, an answer, a checkpoint or a result',
          size('packages/stateful-engine/src/messages/workflow-tells.ts', 'RESULT_BYTES_MAX'),
          '`ACTOR_NOT_ENCODABLE`. A step whose result is too large is not attempted again',
        ],
        [
          'The journal of a run. Each step, sleep, receive and child takes an entry',
          `${count('packages/workflows/src/store/limits.ts', 'ENTRIES_MAX')} entries, with ${size('packages/workflows/src/store/limits.ts', 'JOURNAL_BYTES_MAX')}`,
          'The call throws `ACTOR_OVERLOADED`. So may a step that is already running. A warning comes at half of the limit',
        ],
        [
          "Further room in a full journal, for a `catch` that undoes the run's work",
          `${count('packages/workflows/src/store/limits.ts', 'RESERVE * 100')} %`,
          'The run fails',
        ],
        [
          'Signals that a run has not received',
          count('packages/workflows/src/store/limits.ts', 'SIGNALS_MAX'),
          'A signal becomes a dead letter. An ask without a handler fails with `ACTOR_OVERLOADED`',
        ],
        [
          'A value of `setProgress`',
          size('packages/workflows/src/store/limits.ts', 'PROGRESS_BYTES_MAX'),
          '`ACTOR_NOT_ENCODABLE`',
        ],
        [
          'Callers that wait for the result of one run',
          count('packages/workflows/src/store/limits.ts', 'WAITERS_MAX'),
          '`ACTOR_OVERLOADED`',
        ],
        [
          'Runs that wait for the same child',
          count('packages/workflows/src/store/limits.ts', 'PARENTS_MAX'),
          '`ACTOR_OVERLOADED`',
        ],
        [
          'Running steps of a partition',
          `${count('packages/workflows/src/definition.ts', 'CONCURRENCY')} (\`concurrency\`)`,
          'Further steps wait',
        ],
        [
          'Warnings in the status of a run',
          count('packages/workflows/src/decisions/changes.ts', 'WARNINGS_KEPT'),
          'Older warnings are dropped',
        ],
        [
          'What `workflow check` lists',
          `${count('packages/workflows/src/tools/check.ts', 'CAUSES_MAX')} causes and ${count('packages/workflows/src/tools/difference-list.ts', 'DIFFERENCES_MAX')} differences`,
          'Further causes are grouped as `Other causes`',
        ],
        [
          'Differences of one run',
          `${count('packages/workflows/src/replay/findings.ts', 'DIFFERENCES_MAX')}, of ${count('packages/workflows/src/replay/findings.ts', 'IDS_MAX')} causes`,
          'The run can be accepted only once it is held',
        ],
        [
          'Added sends that a run leaves out at a time',
          count('packages/workflows/src/store/limits.ts', 'CALLS_MAX'),
          'The hold cannot be accepted',
        ],
        [
          'What [`workflow accept --module`](workflows.md#accepting-a-difference) covers ahead',
          `${time('packages/workflows/src/replay/acceptance.ts', 'LATER_MS')}, and the last ${count('packages/workflows/src/replay/acceptance.ts', 'LATER_KEYS_MAX')} differences of a partition`,
          'The run is held until you accept the difference again',
        ],
        [
          'Calls that a function makes without awaiting any',
          count('packages/workflows/src/store/limits.ts', 'CALLS_MAX'),
          'The next call throws `ACTOR_OVERLOADED`',
        ],
        [
          'Attempts at a step that are interrupted in a row, without a checkpoint',
          count('packages/workflows/src/steps/interruptions.ts', 'INTERRUPTIONS_MAX'),
          'The step throws, unless it has `attempts: Infinity`. Any step throws sooner if it calls `process.exit`, or if its process always ends just after the step begins',
        ],
        [
          "A step's error",
          size('packages/stateful-engine/src/messages/workflow-tells.ts', 'RESULT_BYTES_MAX'),
          'The error keeps its name, the beginning of its message, and its small fields',
        ],
        [
          "Times of a schedule that wait with `overlap: 'queue'`",
          count('packages/workflows/src/decisions/schedule.ts', 'QUEUED_MAX'),
          'Further times are skipped, with a warning',
        ],
        [
          'Characters that a journal keeps of answers and sent values, to show their differences',
          `${count('packages/workflows/src/replay/value-texts.ts', 'STORED_MAX')} of a value, and ${count('packages/workflows/src/replay/value-texts.ts', 'RUN_STORED_MAX')} of a run`,
          "A long value keeps its beginning and its end. Past the run's limit, only a hash is kept",
        ],
        [
          'Fields of an answer or a sent value that a replay compares one by one',
          count('packages/workflows/src/replay/differences.ts', 'FIELDS_MAX'),
          'One field that differs in every replay leaves the whole value unchecked',
        ],
        [
          'Journals that `workflow check` holds in memory',
          size('packages/workflows/src/tools/check.ts', 'BYTES_MAX'),
          'The partition is read several times',
        ],
      ],
    },
    {
      title: 'Processors',
      rows: [
        [
          'The state of a key, or its timers',
          '`max.message.bytes` of `NAME-changelog`, at first 1 MiB above that of the inputs',
          '[The key is blocked](../processors.md#when-a-key-fails) until you raise that setting. A join may keep any number of records',
        ],
        [
          'A record behind `keyBy`, without compression',
          '`max.message.bytes` of `NAME-repartition`, at first 1 MiB above that of the inputs',
          'Its input key is blocked until you raise that setting',
        ],
        [
          'Characters of a key from `keyBy`',
          count('packages/processors/src/records/repartition-record.ts', 'KEY_LENGTH_MAX'),
          'The record goes to the function `invalid`, or else blocks its input key',
        ],
        [
          'Blocked keys of a partition',
          `${count('packages/processors/src/partition/key-queues.ts', 'BLOCKED_KEYS_MAX')}, with ${count('packages/processors/src/partition/key-queues.ts', 'BLOCKED_RECORDS_MAX')} records or ${size('packages/processors/src/partition/key-queues.ts', 'BLOCKED_BYTES_MAX')}`,
          'A warning, and the partition stops reading',
        ],
        [
          'Hopping windows of one record (`size` divided by `advance`)',
          count('packages/processors/src/definition.ts', 'WINDOWS_PER_RECORD_MAX'),
          '`processor` throws',
        ],
        [
          "A partition's copy of a table, with its `history`",
          `${size('packages/processors/src/tables/table-reader.ts', 'SIZE_BYTES_MAX')}. A value counts ${size('packages/processors/src/tables/table-versions.ts', 'VERSION_BYTES')} more`,
          "The partition fails. Make the table's topic an input, and keep its values in the state",
        ],
        [
          'Values that a table reads ahead of its lookups during a backlog',
          size('packages/processors/src/tables/table-reader.ts', 'HISTORY_BYTES'),
          'The table is read only as far as the time of the current record',
        ],
        [
          'The copies of partitions that `get` keeps',
          `${size('packages/processors/src/reading/state-reader.ts', 'COPY_BYTES_MAX')} in equal shares, for ${time('packages/processors/src/reading/changelog-copy.ts', 'AGE_MS_MAX')}`,
          "`get` reads the key's whole partition",
        ],
        [
          'Partitions that `states` reads at once',
          `${count('packages/stateful-engine/src/engine/store/read-partitions.ts', 'PARTITIONS_MAX')}, with ${size('packages/stateful-engine/src/engine/store/read-partitions.ts', 'SIZE_BYTES_MAX')} of states`,
          'The others are read afterwards',
        ],
        [
          'States that `states` holds at a time',
          size('packages/processors/src/reading/changelog-scan.ts', 'RANGE_BYTES_MAX'),
          'The partition is read several times',
        ],
        [
          'Records of each input that are searched for [keys that do not meet](processors.md#equal-keys-must-meet)',
          `the newest ${count('packages/processors/src/keys/newest-keys.ts', 'RECORDS_MAX')}, or ${size('packages/processors/src/keys/newest-keys.ts', 'READ_BYTES_MAX')}, with keys of up to ${size('packages/processors/src/keys/newest-keys.ts', 'KEY_BYTES_MAX')}`,
          'Other keys are not compared',
        ],
        [
          'The names in `filledBy` of all inputs',
          `${count('packages/processors/src/declared/input-option.ts', 'NAMES_LENGTH_MAX')} characters`,
          '`processor` throws',
        ],
        [
          'Former values that a table keeps for blocked keys',
          size('packages/processors/src/tables/table-reader.ts', 'BLOCKED_HISTORY_BYTES'),
          'A warning. The lookup of a dropped value throws, so its key stays blocked until `retry: { attempts }` makes the record a dead letter',
        ],
        [
          'Missed intervals that `every` makes up for',
          count('packages/processors/src/store/key-timers.ts', 'MISSED_MAX'),
          'Older intervals are skipped',
        ],
      ],
    },
    {
      title: 'Schemas',
      introduction: "A number in the last column is the `error_code` of the registry's response.",
      rows: [
        [
          'Versions in the registry',
          `${count('packages/schema-registry/src/decisions/register.ts', 'VERSIONS_MAX')}, with ${count('packages/schema-registry/src/decisions/register.ts', 'CHARACTERS_MAX')} characters`,
          '42205',
        ],
        [
          'A request',
          size('packages/schema-registry/src/http/request.ts', 'BODY_BYTES_MAX'),
          '42209',
        ],
        [
          'Characters in the name of a subject',
          count('packages/schema-registry/src/http/request.ts', 'SUBJECT_CHARACTERS_MAX'),
          '42208',
        ],
        [
          "A schema's record in `_schemas`",
          size('packages/schema-registry/src/decisions/register.ts', 'RECORD_BYTES_MAX'),
          '42209 or 42201',
        ],
        [
          'References of a schema, also indirect ones',
          `${count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.references')}, with ${count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.totalCharacters')} characters in all`,
          '42201',
        ],
        [
          'Types, fields and enum values in Avro, or statements in Protobuf',
          count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.declarations'),
          '42201',
        ],
        [
          'Nested brackets in a schema. An Avro record takes three',
          count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.nesting'),
          '42201',
        ],
        [
          'Nested Protobuf messages',
          count('packages/record-schemas/src/protobuf/parse-text.ts', 'MESSAGE_DEPTH_MAX'),
          '42201',
        ],
        [
          'Characters of a full name in Protobuf, or of an `$id`',
          count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.nameCharacters'),
          '42201',
        ],
        [
          'Characters in the patterns of a JSON Schema',
          count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.patternCharacters'),
          '42201',
        ],
        [
          'A compatibility check',
          `${count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.checkSteps')} steps, and ${count('packages/record-schemas/src/limits.ts', 'SCHEMA_LIMITS.checkDepth')} nested types`,
          '42201. The level `NONE` skips the check',
        ],
        [
          'Changes that wait',
          count('packages/schema-registry/src/store/store.ts', 'WAITING_WRITES_MAX'),
          '42901. Send the request again later',
        ],
        [
          'Checks of credentials at once',
          count('packages/schema-registry/src/http/access.ts', 'CHECKS_AT_ONCE_MAX'),
          '42901. Send the request again later',
        ],
        [
          "The registry's wait for the brokers",
          time('packages/schema-registry/src/store/store.ts', 'REQUEST_MS'),
          '50001, or 50002 if the change may still take effect',
        ],
        [
          'Connections of the registry',
          count('packages/schema-registry/src/http/listener.ts', 'CONNECTIONS_MAX'),
          'Further connections are closed',
        ],
        [
          'Nesting of a decoded value',
          count('packages/record-schemas/src/values/walk.ts', 'VALUE_LIMITS.depth'),
          '`INVALID_RECORD`',
        ],
        [
          'Characters of a decoded value, as indented JSON',
          `about ${count('packages/record-schemas/src/values/walk.ts', 'VALUE_LIMITS.charactersAtLeast')}, plus ${count('packages/record-schemas/src/values/walk.ts', 'VALUE_LIMITS.charactersPerByte')} for each byte of the record, up to ${count('packages/record-schemas/src/values/walk.ts', 'VALUE_LIMITS.characters')}`,
          '`INVALID_RECORD`',
        ],
        [
          "Schemas in a client's cache",
          `${count('packages/schema-registry/src/client/schema-cache.ts', 'SCHEMAS_MAX')}, with ${count('packages/schema-registry/src/client/schema-cache.ts', 'CHARACTERS_MAX')} characters`,
          'The client asks the registry again',
        ],
        [
          'How long a client remembers that a schema id is unknown',
          time('packages/schema-registry/src/client/schema-cache.ts', 'UNKNOWN_MS'),
          'The client asks the registry again',
        ],
      ],
    },
    {
      title: 'Security',
      rows: [
        [
          'A TLS handshake',
          time('packages/io-node/src/tls-server.ts', 'HANDSHAKE_MS'),
          'The connection is closed',
        ],
        [
          'A SASL exchange',
          time('actors/src/network/connection.ts', 'AUTHENTICATION_MS'),
          'The connection is closed',
        ],
        [
          'A request before the login',
          setting('sasl.server.max.receive.size', asSize),
          'The connection is closed',
        ],
        [
          'A key store or trust store',
          size('packages/io-node/src/key-stores.ts', 'storeBytesMax'),
          'The cluster does not start. A running broker warns, and keeps its certificates',
        ],
        [
          'The key set of an OAuth provider',
          `${size('packages/io-node/src/token-keys.ts', 'KEY_SET_BYTES_MAX')}, within ${time('packages/io-node/src/token-keys.ts', 'FETCH_MS')} and ${count('packages/io-node/src/token-keys.ts', 'REDIRECTS_MAX')} redirects`,
          'A warning. The broker keeps the keys that it has',
        ],
        [
          'Delegation tokens that have not expired',
          count('packages/metadata/src/controller/delegation-tokens.ts', 'TOKENS_MAX'),
          '`POLICY_VIOLATION`',
        ],
      ],
    },
    {
      title: 'Operating a cluster',
      rows: [
        [
          'Actors in a list',
          `${count('packages/broker/src/inspection/inspection.ts', 'LIST_LIMIT')}, or ${count('packages/broker/src/inspection/inspection.ts', 'LIST_LIMIT_MAX')} with \`limit\``,
          'The others are only counted',
        ],
        [
          'Values that are shown of an actor',
          `${count('runtime/src/inspection/thread-inspector.ts', 'STATE_VALUES_MAX')} of a state, and ${count('runtime/src/inspection/traces.ts', 'VALUES_MAX')} of a traced message`,
          'The rest is left out',
        ],
        [
          'Each value that is shown',
          `${count('runtime/src/inspection/summary.ts', 'DEPTH_MAX')} levels, ${count('runtime/src/inspection/summary.ts', 'ITEMS_MAX')} items, ${count('runtime/src/inspection/summary.ts', 'FIELDS_MAX')} fields or ${count('runtime/src/inspection/summary.ts', 'TEXT_LENGTH_MAX')} characters`,
          'The value is shortened',
        ],
        [
          'Traces at once',
          count('packages/broker/src/inspection/inspection.ts', 'TRACES_MAX'),
          '`LIMIT_REACHED`',
        ],
        [
          'Messages of a trace',
          `${count('runtime/src/inspection/traces.ts', 'ENTRIES_MAX')} from each thread every ${time('packages/broker/src/inspection/trace.ts', 'POLL_MS')}, and ${count('packages/broker/src/inspection/trace.ts', 'QUEUED_MAX')} that are unread`,
          'Further messages are counted as `dropped`',
        ],
        [
          'The stall of an actor',
          time('packages/broker/src/inspection/inspection.ts', 'STALL_MS_MAX'),
          '`INVALID_ARGUMENT`',
        ],
      ],
    },
    {
      title: 'Tests',
      rows: [
        [
          'Events in [the history](history.md)',
          count('packages/broker/src/history/event-list.ts', 'EVENTS_MAX'),
          'The oldest are dropped, and the history says so',
        ],
        [
          "[Traces](../trace.md) in actorlog's own folder",
          count('packages/test-traces/src/trace/trace-file.ts', 'TRACES_KEPT'),
          'The oldest is removed',
        ],
        [
          'Records in a trace',
          `${count('packages/test-traces/src/trace/kept-records.ts', 'RECORDS_MAX')}, read within ${time('packages/test-traces/src/trace/trace-records.ts', 'READ_MS')}`,
          'Each run of writes keeps its first and last records, and the trace says how many it has',
        ],
        [
          'Characters of a key or a value in a trace',
          count('packages/test-traces/src/trace/trace-records.ts', 'CHARACTERS_MAX'),
          'The rest is cut off',
        ],
        [
          'The file of `ACTORLOG_SPANS`',
          `${size('packages/test-traces/src/spans/runner-lines.ts', 'FILE_BYTES_MAX')}, in lines of ${size('packages/test-traces/src/spans/line-reader.ts', 'LINE_BYTES_MAX')}`,
          'The rest, or the line, is left out with a warning',
        ],
        [
          'Tests that a runner reports to `exec`',
          `${count('packages/test-traces/src/spans/run-test.ts', 'TESTS_MAX')}, and ${count('packages/test-traces/src/spans/attempts.ts', 'SPARE_MAX')} more that fail`,
          'Further tests are left out, with a warning',
        ],
        [
          'Overlaps of tests',
          `${count('packages/test-traces/src/spans/reported-tests.ts', 'OVERLAPS_MAX')} names each for ${count('packages/test-traces/src/spans/reported-tests.ts', 'COMPARED_MAX')} tests, the failed tests first`,
          'Further names are counted. Further tests get a caveat',
        ],
        [
          'JUnit XML of `exec --junit`',
          `${count('packages/test-traces/src/junit/read-tests.ts', 'FILES_MAX')} files of ${size('packages/test-traces/src/junit/read-tests.ts', 'FILE_BYTES_MAX')}, with ${count('packages/test-traces/src/spans/run-test.ts', 'TESTS_MAX')} tests in all, and ${count('packages/test-traces/src/junit/junit-xml.ts', 'UNFINISHED_LENGTH_MAX')} characters in an attribute or a comment`,
          'The file is left out, with a warning',
        ],
        [
          'History that `exec` prints for failed tests',
          `${count('packages/test-traces/src/spans/failed-test-lines.ts', 'LINES_MAX')} lines, of ${count('packages/test-traces/src/spans/failed-test-lines.ts', 'PARTS_MAX')} spans`,
          'The rest is counted, and is in the trace',
        ],
        [
          'Changes of topics and groups in `logs`',
          `${count('packages/cli/src/logs/change-log.ts', 'LINES_MAX')} in ${time('packages/cli/src/logs/change-log.ts', 'SPAN_MS')}, and ${size('packages/cli/src/logs/change-log.ts', 'BYTES_MAX')} in all`,
          'Further changes are counted, and a full file is emptied. A line says so',
        ],
        [
          'Lookups of offsets in the history',
          `${count('packages/broker/src/history/lookups.ts', 'EVENTS_MAX')}, beside the other events`,
          'The oldest are dropped, and the history says so',
        ],
        [
          'Events that wait for the reader of `logs --history -f`',
          count('packages/http-api/src/control/routes/history-stream.ts', 'UNREAD_MAX'),
          'A line counts the further events',
        ],
        [
          'Events that wait at a broker for the history',
          count('actors/src/network/events/client-event-queue.ts', 'EVENTS_MAX'),
          'Further events are dropped, and the history says so',
        ],
        [
          'Entries in each of the lists for [the facts of `exec`](exec.md#when-facts-are-missing)',
          count('packages/broker/src/history/tables.ts', 'ENTRIES_MAX'),
          'A line says that facts may be missing',
        ],
        [
          'Timers of one `advance` in `withSystem`',
          count('packages/with-system/src/test-system.ts', 'STEPS_MAX'),
          'An error',
        ],
        [
          '`events` of `withSystem`',
          count('packages/with-system/src/test-run.ts', 'EVENTS_MAX'),
          'Older events are dropped',
        ],
        [
          'Open steps of a run whose variables `withSystem` watches',
          count('packages/workflows/src/mistakes/late-variables.ts', 'WATCHED_MAX'),
          'Further steps are not watched',
        ],
      ],
    },
    {
      title: 'Testcontainers',
      rows: [
        [
          'Containers at once, also stopped containers',
          count(CONTAINERS, 'CONTAINERS_MAX'),
          'The request is refused',
        ],
        [
          'Published ports of a container',
          count(CONTAINERS, 'PORTS_MAX'),
          'The request is refused',
        ],
        ['Networks at once', count(CONTAINERS, 'NETWORKS_MAX'), 'The request is refused'],
        ['The JSON of a request', size(CONTAINERS, 'JSON_BYTES_MAX'), 'The request is refused'],
        [
          'A copied archive, and all files of a container',
          size(CONTAINERS, 'FILE_BYTES_MAX'),
          'The copy or the command fails',
        ],
        [
          'Files and uploads of all containers',
          size(CONTAINERS, 'TOTAL_BYTES_MAX'),
          'The copy or the command fails',
        ],
        [
          'Variables of a script',
          `${count(CONTAINERS, 'VARIABLES_MAX')}, with ${size(CONTAINERS, 'OUTPUT_BYTES_MAX')} in all`,
          'The command fails',
        ],
        ['Background jobs of a script', count(CONTAINERS, 'JOBS_MAX'), 'The command fails'],
        ['Nested scripts', count(CONTAINERS, 'SCRIPT_DEPTH_MAX'), 'The command fails'],
        [
          'Files and folders of a container',
          count(CONTAINERS, 'FILES_MAX'),
          'The copy or the command fails',
        ],
        [
          'Commands at once in a container',
          count(CONTAINERS, 'PROCESSES_MAX'),
          'The command fails',
        ],
        ['Filters for Ryuk', count(CONTAINERS, 'RYUK_FILTERS_MAX'), 'The filter is refused'],
        ['A filter for Ryuk', size(CONTAINERS, 'RYUK_LINE_LENGTH_MAX'), 'The filter is refused'],
        ['Unread output of a command', size(CONTAINERS, 'OUTPUT_BYTES_MAX'), 'The command fails'],
        [
          'The log of a container',
          size(CONTAINERS, 'LOG_BYTES_MAX'),
          'The first and the latest lines are kept',
        ],
      ],
    },
    {
      title: 'The console',
      rows: [
        [
          'A page of records without a filter',
          `${count('packages/http-api/src/console/page-limits.ts', 'RECORDS_MAX')} records, ${size('packages/http-api/src/console/page-limits.ts', 'KEPT_BYTES_MAX')}, or a read of ${time('packages/http-api/src/console/records.ts', 'READ_MS')}`,
          'Further pages have the rest',
        ],
        [
          'Partitions that such a page reads',
          `the first ${count('packages/http-api/src/console/records.ts', 'PARTITIONS_MAX')}`,
          'Choose a partition',
        ],
        [
          'Live records in a second',
          `the newest ${count('packages/console/web/pages/record-query.ts', 'TAIL_MAX')}`,
          '**Older** has the others',
        ],
        [
          'An export of a search',
          size('packages/console/web/pages/record-export.ts', 'BYTES_MAX'),
          'Nothing is saved; `consume` has no limit',
        ],
        [
          'Searches at once',
          count('packages/http-api/src/control/routes/console-records.ts', 'SEARCHES_MAX'),
          'Status 429',
        ],
        [
          "A search's wait for a record",
          time('packages/http-api/src/console/search.ts', 'STALL_MS'),
          'The search stops, and says so',
        ],
        [
          'Characters that are shown of a key or value',
          count('packages/console/web/pages/record-table.tsx', 'DETAIL_CHARACTERS'),
          'A download has all',
        ],
        [
          "Characters of a run's input, progress and result",
          `${count('packages/http-api/src/control/routes/console-workflows.ts', 'VALUE_LENGTH_MAX')}, and ${count('packages/http-api/src/control/routes/console-workflows.ts', 'STEP_RESULT_LENGTH_MAX')} of a step's result`,
          '`workflow get --json` prints all',
        ],
        [
          "An entity, or a processor's key",
          `${count('packages/http-api/src/control/routes/console-programs.ts', 'STATE_LENGTH_MAX')} characters of its state, and ${count('packages/http-api/src/control/routes/console-programs.ts', 'TIMERS_MAX')} timers`,
          '`entity get` and `processor get` print all',
        ],
        [
          'Groups with a history of their lag',
          count('packages/http-api/src/console/group-sampler.ts', 'GROUPS_MAX'),
          'The groups that you have opened come first',
        ],
        [
          'Listed actors of a broker',
          count('packages/http-api/src/control/routes/console-actors.ts', 'SHOWN_MAX'),
          'A search finds the others',
        ],
        [
          'Events of each type',
          count('packages/http-api/src/console/event-history.ts', 'EVENTS_PER_TYPE'),
          'Older events are dropped',
        ],
        [
          'Samples of a chart',
          count('packages/http-api/src/console/series.ts', 'SAMPLES_MAX'),
          'Older samples are dropped',
        ],
      ],
    },
    {
      title: 'Faults and the HTTP API',
      introduction: '[What `chaos run` can check](chaos-run.md#limits) has limits too.',
      rows: [
        [
          'Active faults',
          count('packages/fault-injector/src/faults.ts', 'ACTIVE_MAX'),
          '`LIMIT_REACHED`',
        ],
        [
          'Messages between brokers that a network fault holds back on one thread',
          count('runtime/src/threads/link-faults.ts', 'DELAYED_MAX'),
          'Further messages are dropped, and the brokers try again',
        ],
        [
          'Delayed requests of one connection',
          size('packages/broker/src/hooks/hooked-socket.ts', 'INBOUND_BYTES_MAX'),
          'The connection is not read until the delay ends',
        ],
        [
          'Connections that wait for a broker that is cut off',
          count('packages/broker/src/hooks/hooked-sockets.ts', 'STALLED_MAX'),
          'Further connections are closed',
        ],
        [
          '`instances` of an application in `chaos run`',
          count('packages/chaos/src/scenario/parse-runner.ts', 'INSTANCES_MAX'),
          'The scenario is refused',
        ],
        [
          '`services` in `chaos run`',
          count('packages/chaos/src/scenario/parse-runner.ts', 'SERVICES_MAX'),
          'The scenario is refused',
        ],
        [
          'Fed records that wait for their acknowledgement',
          count('packages/chaos-run/src/run/inputs/feeds.ts', 'QUEUED_MAX'),
          'The feeds pause',
        ],
        [
          'The body of an HTTP request',
          `${size('packages/http-api/src/control/app.ts', 'defaultBodyBytesMax')}, or ${size('packages/http-api/src/control/routes/console-records.ts', 'BODY_BYTES_MAX')} for some routes of the console, and ${count('packages/http-api/src/control/app.ts', 'bodyDepthMax')} levels of JSON`,
          'Status 400',
        ],
        [
          'HTTP connections',
          count('packages/http-api/src/control/http-server.ts', 'connectionsMax'),
          'Further connections are closed',
        ],
        [
          'Unread events of an HTTP client',
          size('packages/http-api/src/control/json-lines.ts', 'unreadBytesMax'),
          'The connection is closed',
        ],
      ],
    },
    {
      title: 'The search of a database',
      introduction:
        'These limits hold for [`chaos run --database`](chaos-run.md#the-cost-of-a-search).',
      rows: [
        [
          'Rows of a table',
          count(SURVEYOR, 'LIMITS.rows'),
          'Only new rows are read. An auto-increment column or a time of creation must tell which rows are new, or the table needs an excuse. An update of an old row is not seen',
        ],
        [
          'Documents of all collections of MongoDB',
          count('packages/chaos-run-live/src/database/mongodb.ts', 'DOCUMENTS_MAX'),
          'The largest collections are not read, and need an excuse. So does a collection beyond the limits of a table',
        ],
        [
          'Elements of all arrays of MongoDB',
          count('packages/chaos-run-live/src/database/collection-tables.ts', 'ELEMENTS_MAX'),
          'Further arrays are checked as JSON, and not as tables',
        ],
        [
          'Characters of all tables',
          count(SURVEYOR, 'LIMITS.characters'),
          'Further large tables are treated in the same way',
        ],
        [
          'Rows that are added up',
          count(SURVEYOR, 'LIMITS.summedRows'),
          'The table is not searched for totals',
        ],
        [
          'Tables',
          `${count(SURVEYOR, 'LIMITS.tables')}, or as many as take ${time(SURVEYOR, 'LIMITS.ms')}`,
          'The other tables need an excuse',
        ],
        [
          'Checks',
          `${count(FINDINGS, 'STORES_MAX')} tables and ${count(FINDINGS, 'TOTALS_MAX')} sums`,
          'The other tables need an excuse',
        ],
        ['Columns of a table', count(SURVEYOR, 'LIMITS.columns'), 'The other columns are skipped'],
        [
          'Characters of one value',
          count('packages/chaos-run/src/database/queries.ts', 'CELL_LENGTH_MAX'),
          'An id further on is not found, and JSON is not checked by field',
        ],
        [
          'One query',
          `${time(SESSION, 'STATEMENT_MS')}; for SQLite ${time(SESSION, 'RESPONSE_MS')}`,
          'The table needs an excuse',
        ],
        [
          'A file of SQLite',
          size('packages/chaos-run-live/src/database/sqlite-image.ts', 'BYTES_MAX'),
          'The run ends with an error. Use `--stored` with the program `sqlite3`',
        ],
      ],
    },
    {
      title: 'The command line',
      rows: [
        [
          'The wait until all brokers show a change that is read back, also in the console',
          time('packages/operations/src/read-back.ts', 'READ_BACK_MS'),
          'A warning names the brokers that lag',
        ],
        [
          'A line or record of `produce` or `bench`',
          size('packages/cli/src/input/split.ts', 'PIECE_BYTES_MAX'),
          'Exit code 2',
        ],
        [
          'A file of properties or offsets, a plan of moves, or the file of `sim --replay`',
          `${count('packages/user-io/src/input/text-file.ts', 'FILE_MIB_MAX')} MiB`,
          'Exit code 2',
        ],
        [
          'A [scenario file](scenario.md)',
          `${count('packages/chaos/src/scenario/read-scenario.ts', 'SCENARIO_CHARACTERS_MAX')} characters, and ${count('packages/chaos/src/scenario/read-scenario.ts', 'NESTING_MAX')} levels`,
          'Exit code 2',
        ],
        [
          'YAML aliases in a scenario file',
          `${count('packages/chaos/src/scenario/read-scenario.ts', 'ALIASES_MAX')}, and ${count('packages/chaos/src/scenario/read-scenario.ts', 'EXPANSIONS_MAX - 1')} of one value, counting indirect repeats`,
          'Exit code 2',
        ],
        [
          'A JAAS file, or `sasl.jaas.config`',
          size('packages/config/src/jaas.ts', 'LENGTH_MAX'),
          'Exit code 2',
        ],
        [
          'Characters in the name of a cluster',
          count('packages/user-io/src/state-folder.ts', 'NAME_LENGTH_MAX'),
          'Exit code 2',
        ],
        [
          'Racks',
          `${count('packages/cluster-api/src/cluster/racks.ts', 'RACKS_MAX')}, with names of ${count('packages/cluster-api/src/cluster/racks.ts', 'NAME_LENGTH_MAX')} characters`,
          'Exit code 2',
        ],
        [
          'Seeds and workers of `sim`',
          `${count('packages/cli/src/commands/sim.ts', 'SEEDS_MAX')} seeds and ${count('packages/cli/src/commands/sim.ts', 'WORKERS_MAX')} workers`,
          'Exit code 2',
        ],
        [
          'A line in the file of a snapshot',
          size('packages/cli/src/snapshots/snapshot-file.ts', 'LINE_BYTES_MAX'),
          'Exit code 7',
        ],
      ],
    },
    {
      title: 'Requests',
      introduction:
        'These limits keep one faulty client from harming the others. Ordinary clients do not reach them. `cluster.counters()` counts a connection that is closed for a request as `bad_input.malformed_frame` or `bad_input.malformed_request`.',
      rows: [
        [
          'Characters in the name of a topic',
          count('packages/metadata/src/controller/topic-names.ts', 'TOPIC_NAME_LENGTH_MAX'),
          '`INVALID_TOPIC_EXCEPTION`',
        ],
        [
          'Partitions that one request, or one `--topic`, creates',
          count('packages/metadata/src/controller/create-topics.ts', 'PARTITIONS_PER_REQUEST_MAX'),
          '`POLICY_VIOLATION`',
        ],
        [
          'Topics that one Metadata request creates',
          count('packages/metadata/src/controller/create-topics.ts', 'PARTITIONS_PER_REQUEST_MAX'),
          '`UNKNOWN_TOPIC_OR_PARTITION`, and no topic is created',
        ],
        [
          'Topics or brokers whose settings one request changes',
          `${count('packages/metadata/src/controller/configs.ts', 'RESOURCES_MAX')}, with about ${size('packages/metadata/src/controller/configs.ts', 'CONFIG_BYTES_MAX')}`,
          '`POLICY_VIOLATION`',
        ],
        [
          'ACLs, credentials or quotas that one request changes',
          count('packages/metadata/src/controller/security-results.ts', 'RECORDS_PER_REQUEST_MAX'),
          '`POLICY_VIOLATION`',
        ],
        [
          'Characters of a setting that is a list',
          count('packages/metadata/src/controller/configs.ts', 'VALUE_LENGTH_MAX'),
          '`INVALID_CONFIG`',
        ],
        [
          'Partitions of one leader in a request',
          count('actors/src/api/api.ts', 'ASKS_MAX'),
          'Further partitions get `NOT_LEADER_OR_FOLLOWER`',
        ],
        [
          'How often OffsetFetch, or a request that describes groups, names one group',
          count('actors/src/api/repeats.ts', 'REPEATS_MAX'),
          'Further repeats are left out',
        ],
        [
          'Settings in a DescribeConfigs response',
          `about ${count('actors/src/api/32-describe-configs.ts', 'CONFIGS_MAX')}`,
          'Further topics and brokers get `POLICY_VIOLATION`',
        ],
        [
          'Partitions in a DescribeTopicPartitions response',
          setting('max.request.partition.size.limit', asCount),
          'The response has a cursor to the next page',
        ],
        [
          'Unanswered requests of a connection',
          `${count('actors/src/network/connection.ts', 'REQUESTS_MAX')}, or ${size('actors/src/network/connection.ts', 'PENDING_BYTES_MAX')} of unread responses`,
          'The connection is not read until there is room',
        ],
        [
          'Unsent records that are kept for slow consumers when a log file is closed',
          size('packages/storage/src/log-region.ts', 'DETACHED_BYTES_MAX'),
          'Those consumers are disconnected, and fetch again',
        ],
        ['A request', setting('socket.request.max.bytes', asSize), 'The connection is closed'],
        [
          'Entries in all lists of a request',
          count('actors/src/network/request-limits.ts', 'ENTRIES_MAX'),
          'The connection is closed',
        ],
        [
          'Tagged fields in one structure of a request, with Kafka 4.4',
          count('actors/src/network/request-limits.ts', 'TAGS_MAX'),
          'The connection is closed',
        ],
        [
          'A string field, such as a group id',
          size('actors/src/network/request-limits.ts', 'TEXT_LENGTH_MAX'),
          'The connection is closed',
        ],
        [
          `Strings of more than ${size('packages/bytes/src/reader.ts', 'LONG_TEXT_BYTES')}, or the list entries beside such a string`,
          count('actors/src/network/request-limits.ts', 'LONG_TEXTS_MAX'),
          'The connection is closed. CreateTopics and the two AlterConfigs requests may have more entries',
        ],
        [
          'The list entries of a request, multiplied by its longest string',
          size('actors/src/network/request-limits.ts', 'ECHO_BYTES_MAX'),
          'The connection is closed',
        ],
      ],
    },
  ]
}
