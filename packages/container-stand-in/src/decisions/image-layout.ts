// What actorlog's image and the proxy of `exec --docker` both know of that image.

export const IMAGE_HOME = '/var/lib/actorlog'
/** In a container that the proxy has replaced: the image that was asked for. */
export const REPLACED_VARIABLE = 'ACTORLOG_REPLACED_IMAGE'
/** The same as a label, since the engine's lists and events have no variables. */
export const REPLACED_LABEL = 'actorlog.replaced-image'
/** In such a container: the folder for its report. */
export const REPORT_VARIABLE = 'ACTORLOG_REPORT_FOLDER'
/** The report's files with a message on each line. Every other file has the notes of one run of the broker. */
export const REPORT_FILES: Readonly<Record<'failures' | 'warnings', string>> = {
  failures: 'failures.txt',
  warnings: 'warnings.txt',
}
/** The first line of a broker in such a container. */
export const LAUNCH_LINE = 'actorlog stands in for this broker'

/** Programs of Kafka's images that actorlog has no script for. In our image, each ends with an error that says so. */
export const JAVA_PROGRAMS: readonly string[] = [
  ...['distributed', 'mirror-maker', 'plugin-path', 'standalone'].map((it) => `connect-${it}`),
  ...[
    'client-metrics',
    'console-share-consumer',
    'consumer-perf-test',
    'delegation-tokens',
    'delete-records',
    'dump-log',
    'e2e-latency',
    'features',
    'groups',
    'jmx',
    'leader-election',
    'log-dirs',
    'metadata-shell',
    'mirror-maker',
    'producer-perf-test',
    'reassign-partitions',
    'replica-verification',
    'rest-start',
    'run-class',
    'share-groups',
    'streams-application-reset',
    'streams-groups',
    'transactions',
    'verifiable-consumer',
    'verifiable-producer',
  ].map((it) => `kafka-${it}`),
  'zookeeper-shell',
]

/** Other programs that some of Kafka's images have, and ours lacks. An image that is built on ours may install them. */
export const OTHER_PROGRAMS: readonly string[] = [
  ...['java', 'jps', 'keytool', 'openssl', 'python', 'python3', 'dub', 'ub'],
  ...['curl', 'wget', 'netstat', 'ps', 'pgrep'],
]

/** Has a refusal for each of those. It is on the PATH only under `exec --docker`. */
export const REFUSALS_FOLDER = '/opt/actorlog/refusals'

export function keepAdvice(name: string): string {
  return `to run the container as it is, add --docker-keep ${name}`
}
