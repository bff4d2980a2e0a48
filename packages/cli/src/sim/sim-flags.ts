// The parsed and validated options of `actorlog sim`.
import type { KafkaVersion, Timing } from '@actorlog/config'

/** The options of one call. */
export interface SimFlags {
  readonly file: string | undefined
  /** The words after `--`: `node app.mjs`. */
  readonly command: readonly string[]
  readonly seed: string | undefined
  readonly seeds: number | undefined
  readonly timeMs: number | undefined
  readonly faults: readonly string[] | undefined
  readonly workloads: readonly string[] | undefined
  /** In place of the timing that a seed draws or a file names. */
  readonly timing: Timing | undefined
  /** In place of the version that a file names. */
  readonly kafkaVersion: KafkaVersion | undefined
  readonly workers: number | undefined
  readonly timeoutMs: number | undefined
  readonly bails: boolean
  readonly shrinks: boolean
  readonly traces: boolean
  readonly showsCoverage: boolean
  /** Prints only a line per run: equal output means equal runs. */
  readonly showsHashes: boolean
  readonly replay: string | undefined
  readonly folder: string
  /** Files for the result, besides the standard output. */
  readonly junit: string | undefined
  readonly html: string | undefined
  readonly json: boolean
  readonly quiet: boolean
}
