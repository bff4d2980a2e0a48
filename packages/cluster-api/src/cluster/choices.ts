// Chooses a cluster's timing or Kafka version from an option, a variable and the configuration file.
import { KAFKA_VERSIONS, type KafkaVersion, TIMINGS, type Timing } from '@actorlog/config'

/** One place that may have a value, with the name under which an error mentions that place. */
type Source = readonly [place: string, value: unknown]

/** Takes the first source that has a value, if any. `invalid` makes the error for a wrong value. */
type Choose<T> = (sources: readonly Source[], invalid: (message: string) => Error) => T | undefined

export const chosenTiming: Choose<Timing> = choiceOf(TIMINGS)
export const chosenKafkaVersion: Choose<KafkaVersion> = choiceOf(KAFKA_VERSIONS)

/** CI systems set a variable to the empty text to leave it out. */
export function variableSource(
  env: Readonly<Record<string, string | undefined>>,
  name: 'ACTORLOG_TIMING' | 'ACTORLOG_KAFKA_VERSION',
): Source {
  return [name, env[name]?.trim() || undefined]
}

function choiceOf<T extends string>(choices: readonly T[]): Choose<T> {
  return (sources, invalid) => {
    const [place, value] = sources.find(([, each]) => each !== undefined) ?? []
    const choice = choices.find((each) => each === String(value))
    if (choice === value) return choice
    if (choice !== undefined) throw invalid(`${place} must be a string, such as '${choice}'`)
    throw invalid(
      `${place} must be ${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}, not '${String(value)}'`,
    )
  }
}
