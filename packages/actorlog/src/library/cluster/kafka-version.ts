// Chooses a cluster's Kafka version from an option, the variable ACTORLOG_KAFKA_VERSION and the configuration file.
import { KAFKA_VERSIONS, type KafkaVersion } from '@actorlog/config'

const VARIABLE = 'ACTORLOG_KAFKA_VERSION'

/** One place that may name a version, with the name under which an error mentions that place. */
type Source = readonly [place: string, value: unknown]

/** The variable as a source. CI systems set a variable to the empty text to leave it out. */
export function kafkaVersionVariable(env: Readonly<Record<string, string | undefined>>): Source {
  return [VARIABLE, env[VARIABLE]?.trim() || undefined]
}

/** The version of the first source that has a value, if any. `invalid` makes the error for a wrong value. */
export function chosenKafkaVersion(
  sources: readonly Source[],
  invalid: (message: string) => Error,
): KafkaVersion | undefined {
  const [place, value] = sources.find(([, each]) => each !== undefined) ?? []
  if (value === undefined) return undefined
  const version = KAFKA_VERSIONS.find((each) => each === value)
  if (version !== undefined) return version
  if (typeof value === 'number') throw invalid(`${place} must be a string, such as '3.9'`)
  throw invalid(`${place} must be ${KAFKA_VERSIONS.join(' or ')}, not '${String(value)}'`)
}
