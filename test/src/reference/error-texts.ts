// The error codes that have no comment where they are defined: what each means, and what to do.
// For a code without the second text, the page shows the client's own hint.

/** What happened, and what to do. */
export type Explanations = Readonly<Record<string, readonly [meaning: string, action?: string]>>

export const CLIENT_ERRORS: Explanations = {
  BROKER_UNREACHABLE: ['No broker answered at the address.'],
  BUFFER_EXHAUSTED: ["The producer's buffer is full."],
  CLOSED: ['The client, producer or consumer was closed.'],
  DELIVERY_TIMED_OUT: ['A record was not acknowledged within `deliveryTimeout`.'],
  INTERNAL: ['actorlog has a bug.'],
  INVALID_ARGUMENT: ['An argument or an option cannot be used.'],
  OAUTH_TOKEN_UNAVAILABLE: [
    'No OAuth token could be obtained.',
    'Check the `token` function, or the identity provider.',
  ],
  OUTCOME_UNKNOWN: ['It is not known whether a write took effect.'],
  PARTITION_LOST: [
    'The partition is no longer assigned to this consumer.',
    'Stop working on its records; the next owner gets them.',
  ],
  RECORD_NOT_FOUND: [
    'The partition has no record at that offset.',
    'Read the reason in the message, and check the offset.',
  ],
  TIMED_OUT: ['The call did not end within its `timeout`.'],
  TLS_FAILED: ['The TLS handshake failed.', 'Read the hint, and check `tls.ca` and the host name.'],
  TRANSACTION_ABORTED: ['The transaction was aborted.'],
}

export const SCHEMA_ERRORS: Explanations = {
  INCOMPATIBLE_SCHEMA: [
    "The schema breaks the subject's compatibility level.",
    'Change the schema; `actorlog schema check` says why.',
  ],
  INVALID_SCHEMA: ['The schema cannot be parsed.', 'Correct the place that the message names.'],
  INVALID_SUBJECT: ['The name cannot be a subject.', 'Choose another name.'],
  SCHEMA_NOT_FOUND: [
    'The registry has no such schema.',
    'Register it, or check that this is the registry of the producer.',
  ],
  SCHEMA_REGISTRY_ERROR: [
    'The registry failed, or the server is not a registry.',
    'Check its URL.',
  ],
  SCHEMA_REGISTRY_NOT_FOUND: [
    'The cluster has no schema registry.',
    'Start it with `--schema-registry`.',
  ],
  SCHEMA_REGISTRY_UNREACHABLE: [
    'No registry is known, or it does not answer.',
    'Start one, or set `SCHEMA_REGISTRY_URL`.',
  ],
  SUBJECT_NOT_FOUND: ['The registry has no such subject.', 'See `actorlog schema list`.'],
  VERSION_NOT_FOUND: ['The subject has no such version.', 'See `actorlog schema list SUBJECT`.'],
}

export const CLUSTER_ERRORS: Explanations = {
  AMBIGUOUS_ACTOR: ['The pattern matches several actors.', 'Give a longer path.'],
  BROKER_NOT_EMPTY: ['The broker still has replicas.', 'Drain it first.'],
  BROKERS_LEFT_OUT: [
    'The data directory has more brokers than were asked for.',
    'Start as many brokers as the directory has.',
  ],
  BROKERS_MISSING: [
    'The data of some brokers of this cluster is missing.',
    'Follow the hint of the error.',
  ],
  INCONCLUSIVE: [
    'A simulation found nothing, but proved nothing either.',
    'Read the reasons in the message.',
  ],
  LIMIT_REACHED: ['Too many of something are active, such as traces.', 'End some of them.'],
  MALFORMED_FILE: [
    'The file `brokers.json` in the data directory cannot be read.',
    'Repair or restore the file that the message names.',
  ],
  NO_PORT: ['The cluster was started without a port.', "Start it with `port: 'auto'`."],
  NOT_STARTED: ['The cluster of `useCluster` is used before it runs.', 'Use it inside a test.'],
  OTHER_CONTROLLERS: [
    'The data directory was created with other controllers.',
    'Start as many controllers as the directory has.',
  ],
  PORT_IN_USE: ['The port for a new broker is in use.', 'Choose another port, or `auto`.'],
  PROMISE_BROKEN: [
    'A simulation broke a guarantee.',
    'Read the finding, and run its replay command.',
  ],
  UNPROTECTED_DATA: [
    'The data has had authentication or ACLs, and this start lacks them.',
    'Start with `--sasl` and `--acl` as before. To open the data to every client, add `--unprotected`.',
  ],
  UNKNOWN_RELEASE: [
    'The data directory has feature levels of a Kafka release that this actorlog does not know.',
    'Upgrade actorlog. The directory is unchanged.',
  ],
  SEVERAL_CLUSTERS: [
    'The data directories belong to different clusters.',
    'Give each cluster a directory of its own.',
  ],
  SEVERAL_DIRECTORIES: [
    'One broker has its metadata in two directories.',
    'Move the copy out of the data directory.',
  ],
  SIMULATION_ONLY: [
    'The fault cannot be injected into a running cluster.',
    'Use it with `actorlog sim`.',
  ],
  UNKNOWN_ACTOR: ['No actor matches the pattern.', 'See `actorlog actor list`.'],
  UNKNOWN_BROKER: ['The cluster has no broker with this id.', 'See `actorlog broker list`.'],
  UNKNOWN_TARGET: [
    'Nothing matches the target of a fault.',
    'Check the names, and that some broker has the role.',
  ],
}

export const COMMAND_ERRORS: Explanations = {
  AMBIGUOUS: ['Several clusters are running.', 'Choose one with `--name`.'],
  CANNOT_LISTEN: ['The address or port cannot be used.', 'Check `--host`, or use `--port auto`.'],
  CORRUPT_SNAPSHOT: ['The snapshot file is damaged.', 'Save it again, or use another copy.'],
  UNCLEAN_SHUTDOWN: [
    'The cluster has stopped, but a broker could not close its logs.',
    'Check the disk that the message names. The next start recovers the logs.',
  ],
  DOCKER_FAILED: [
    'No Docker engine answers, or it has not built the image.',
    'Start Docker, or follow the message.',
  ],
  CRASHED: ['The process of the cluster died.', 'Read its log, and start it again.'],
  FOLDER_LOCKED: [
    'Another cluster uses the data directory.',
    'Stop it, or choose another `--name` or `--dir`.',
  ],
  FOUND_WANTING: [
    'The condition of `wait` was not met in time.',
    'Read what is missing, or raise `--timeout`.',
  ],
  INCOMPLETE: [
    'The output lacks rows or records, because a broker or a partition is unavailable.',
    'Start or resume the brokers that the message names, and run the command again.',
  ],
  INTERRUPTED: ['Ctrl-C or SIGTERM ended the command.', 'Read what it had done, and run it again.'],
  INVALID_SCENARIO: [
    'The scenario has a wrong field.',
    'Correct the [field](scenario.md) that the message names.',
  ],
  NEWER_FORMAT: ['The snapshot file was written by a newer version.', 'Upgrade actorlog.'],
  NO_FILE: ['A file does not exist.', 'Check the path.'],
  NO_SCENARIO: ['The module exports no scenario.', 'Make the scenario its default export.'],
  OFFSETS_NOT_USED: [
    'The group is that of a processor, an entity or a workflow, which keeps its position in its changelog.',
    'Give a processor a new name to start again. Use `processor skip`, `entity skip` or `workflow cancel` to get past a failure.',
  ],
  DEAD_LETTER_NOT_RETRIED: [
    "Sending a processor's dead letter to its input again would give a wrong result.",
    'Take it off the list with `processor skip`. To send it all the same, use `produce --resend`.',
  ],
  NO_SUCH_DEAD_LETTER: [
    'There is no such failed message.',
    'See `dead-letters` of `actorlog entity` or `actorlog processor`.',
  ],
  NO_SUCH_FILE: ['A file or directory does not exist.', 'Check the path.'],
  NO_SUCH_SNAPSHOT: ['There is no snapshot of this name.', 'See `actorlog snapshot list`.'],
  NOT_DECODED: [
    '`consume --decode` could not decode some records.',
    'Check the registry, or use `--raw`.',
  ],
  NOT_RUNNING: [
    'No cluster is running, or none of this name. The message says if it is still starting.',
    'Run `actorlog start`, or `actorlog wait ready`.',
  ],
  PORT_TAKEN: [
    'Another process uses the port.',
    'Stop it, or use `--port` with another number or `auto`.',
  ],
  REFUSED: ['The running cluster refused the request.', 'Read the reason in the message.'],
  RUNNING: [
    'A cluster of this name is already running, starting or stopping.',
    'Use it, stop it, or choose another `--name`.',
  ],
  START_FAILED: [
    'The cluster or its schema registry could not start.',
    'Read the reason; `-v` shows more.',
  ],
  TIMEOUT: ['`chaos run` reached its `--timeout` before a verdict.', 'Raise `--timeout`.'],
  UNKNOWN_ENTITY: ['The entity has no state and no timer.', 'Check its id.'],
  UNKNOWN_PROCESSOR: ['The cluster has no such processor.', 'See `actorlog processor list`.'],
  UNKNOWN_PROCESSOR_KEY: ['The key has no state and no timer.', 'Check the key.'],
  UNKNOWN_ENTITY_KIND: ['The cluster has no such kind of entity.', 'See `actorlog entity list`.'],
  UNKNOWN_WORKFLOW: ['The cluster has no such workflow.', 'See `actorlog workflow list`.'],
  UNKNOWN_WORKFLOW_RUN: [
    'No process has taken the start of this run, or it was deleted.',
    'Check its id, and that a process runs the workflow.',
  ],
  RUNS_DO_NOT_FIT: [
    '`workflow check` has found runs that this code would hold.',
    "Raise the workflow's `version`, and keep the old way for older runs.",
  ],
  WRONG_RUN_STATUS: [
    'The run has ended, or has nothing to retry or accept.',
    'See `actorlog workflow get`.',
  ],
  UNREACHABLE: [
    'The local cluster does not answer.',
    'Run `actorlog status` or `actorlog doctor`.',
  ],
  USAGE: ['The command line is wrong.', 'See `--help` of the command.'],
}

export const KAFKA_ERRORS: Explanations = {
  COORDINATOR_NOT_AVAILABLE: ['No broker coordinates the group or transaction at the moment.'],
  GROUP_AUTHORIZATION_FAILED: [
    'The user may not use the group.',
    'Add an ACL; `actorlog acl check` shows which rule decides.',
  ],
  GROUP_ID_NOT_FOUND: ['The group does not exist.'],
  INVALID_CONFIG: [
    'A setting is unknown, or its value is not allowed.',
    'Check the name and the range of the [setting](settings.md).',
  ],
  INVALID_RECORD: [
    'The broker refused the record, such as one without a key for a compacted topic.',
    'Correct the record; nothing was written.',
  ],
  INVALID_REPLICATION_FACTOR: ['The brokers cannot hold that number of replicas.'],
  INVALID_TIMESTAMP: [
    "The record's timestamp is too far from now, or [its topic's retention has passed it](client.md#old-timestamps).",
    'Give the timestamp in milliseconds, or leave it out; nothing was written.',
  ],
  INVALID_TOPIC_EXCEPTION: ['The name of the topic is not allowed.'],
  INVALID_TRANSACTION_TIMEOUT: ['The timeout of the transaction is not allowed.'],
  LEADER_NOT_AVAILABLE: [
    'The partition has no leader.',
    'Wait for the election, or start the brokers that have the partition.',
  ],
  MESSAGE_TOO_LARGE: ['A batch of records is larger than the topic allows.'],
  NETWORK_EXCEPTION: [
    'The connection broke before the response came.',
    'Check `outcome` before you repeat the call; the client reconnects by itself.',
  ],
  NON_EMPTY_GROUP: ['The group still has members.'],
  NOT_ENOUGH_REPLICAS: [
    'Fewer replicas are in sync than `min.insync.replicas` requires.',
    'Restart brokers, or lower the setting.',
  ],
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: [
    'The record was written, but to fewer replicas than `min.insync.replicas` requires.',
    'Restart brokers. The record may be in the log.',
  ],
  OFFSET_OUT_OF_RANGE: [
    'The offset is no longer, or not yet, in the log.',
    'Seek to another offset.',
  ],
  PRODUCER_FENCED: [
    'A newer producer has the same transactional id.',
    'Stop this producer, and give each instance an id of its own.',
  ],
  REBALANCE_IN_PROGRESS: [
    'The group is redistributing its partitions.',
    'Expect uncommitted records to be delivered again.',
  ],
  SASL_AUTHENTICATION_FAILED: ['The broker refused the login.'],
  SECURITY_DISABLED: ['The cluster does not check ACLs.'],
  TOPIC_ALREADY_EXISTS: ['A topic of this name exists.'],
  TOPIC_AUTHORIZATION_FAILED: [
    'The user may not use the topic.',
    'Add an ACL; `actorlog acl check` shows which rule decides.',
  ],
  UNKNOWN_TOPIC_ID: [
    'The topic was deleted, and possibly created again.',
    'Check that the topic exists, and repeat the call.',
  ],
  UNKNOWN_TOPIC_OR_PARTITION: ['The topic or the partition does not exist.'],
  UNSUPPORTED_COMPRESSION_TYPE: ['The compression codec is not supported.'],
  UNSUPPORTED_VERSION: [
    'The broker is too old, or too new, for this call.',
    'Compare the versions with `actorlog api-versions`.',
  ],
}

/** What to do about the codes of `ActorError`; their meaning is in the comments of `ActorErrorCode`. */
export const ACTOR_ACTIONS: Readonly<Record<string, string>> = {
  ACTOR_ASK_DEADLINE: 'Raise the timeout. Check `outcome` before you ask again.',
  ACTOR_CANCELLED: 'Undo what the run has done in a `catch`, and throw the error on.',
  ACTOR_SIGNAL_LOST:
    'Race the calls of `this` themselves, or use `this.receive([names], { timeout })`.',
  ACTOR_NOT_DETERMINISTIC: 'Let the step return the value, and set the variable outside the step.',
  ACTOR_DEAD: 'Spawn it again. `system.watch` reports why an actor fails.',
  ACTOR_REFUSED:
    'Read the message, which the handler has written. The same call would be refused again.',
  ACTOR_DEADLOCK: 'Use `tell` for one of the calls.',
  ACTOR_FAILED: 'Read `cause`.',
  ACTOR_FATAL_CALL:
    'Look in the handler for an endless loop, `process.exit()` or a lack of memory.',
  ACTOR_FENCED: 'Run only one instance with this id.',
  ACTOR_HANDLER_TIMEOUT:
    "Make the handler faster, or raise `handlerTimeout` or the pool's `jobTimeout`.",
  ACTOR_INVALID_ARGUMENT: 'Correct what the message names.',
  ACTOR_INVALID_STATE:
    'Correct the function as the message says. See [Mistakes with a state](actors.md#mistakes-with-a-state).',
  ACTOR_NAME_TAKEN: 'Choose another id, or stop the other actor first.',
  ACTOR_NOT_ENCODABLE:
    'Leave out the part that the message names. See [Values](actors.md#values) and the [limits](limits.md).',
  ACTOR_SERVICE_BROKEN: 'Its `cause` says why. The service is being opened again, so try later.',
  ACTOR_NOT_LOADABLE:
    'Export the definition from the module that it names. For a bundle, see [Bundling](../deploying.md#bundling).',
  ACTOR_OVERLOADED: 'Await your tells, or make the mailbox larger.',
  ACTOR_REAL_WORLD: 'Replace it with a fake, or test on a real cluster with `useCluster`.',
  ACTOR_SYSTEM_CLOSED: 'Finish your calls before you close the system.',
}
