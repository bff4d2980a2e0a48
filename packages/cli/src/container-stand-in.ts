// What the commands need of the package that stands in for containers. That package builds on the command line, so
// the program passes it in.

import type { Cluster } from '@actorlog/cluster-api'
import type { FactsSource } from '@actorlog/cluster-history/facts'
import type { LogLine } from '@actorlog/telemetry'
import type { Warn } from '@actorlog/user-io'
import type { ContainersResult } from './exec/container-outcomes.ts'
import type { Globals } from './globals.ts'
import type { Io } from './io.ts'
import type { SettingFlags } from './start/gathered-settings.ts'
import type { Ready } from './start/messages.ts'
import type { StartOptions } from './start/start-options.ts'

type Words = readonly string[]
type Flags = Readonly<Record<string, unknown>>

/** Each method loads its own code, so that other commands start without it. A number is an exit code. */
export interface ContainerStandIn {
  /** Runs one of Kafka's scripts, such as `kafka-topics.sh`. */
  runScript(file: string, words: Words, io: Io): Promise<number>
  /** `generate scripts`, for one folder. */
  writeScripts(program: string, folder: string, warn: Warn): Promise<void>
  /** Kafka's scripts for the command of `exec`, and the path that leads to them. */
  temporaryScripts(
    program: string,
    env: Io['env'],
    warn: Warn,
  ): Promise<Disposable & { env: Io['env'] }>
  /** `generate image`. */
  generateImage(io: Io, tag: string): Promise<void>
  /** Runs a program of actorlog's image. */
  runImageProgram(words: Words, io: Io, run: RunCommand): Promise<number>
  /** What `start` does otherwise in actorlog's image. */
  imageStart(): Promise<ImageStart>
  /** `exec --docker`. */
  executeWithDocker(io: Io, words: Words, flags: Flags): Promise<number>
  /** `exec --testcontainers --no-cluster`. */
  executeWithEngine(io: Io, words: Words, flags: Flags): Promise<number>
  /** The engine of `exec --testcontainers`, beside the cluster of `exec`. */
  startEngine(options: EngineOptions): Promise<RunningEngine>
}

/** Runs a command of actorlog in this process. */
export type RunCommand = (words: Words, io: Io) => Promise<number>

/** Reads the options of `start`, with the flags that the image adds. */
export type OptionsOf = (
  io: Io,
  flags: SettingFlags & { isStandIn: boolean },
  warn: Warn,
) => Promise<StartOptions>

/** The two moments at which the image takes part in `start`. */
export interface ImageStart {
  imageOptions(io: Io, globals: Globals, flags: SettingFlags, of: OptionsOf): Promise<StartOptions>
  showImageReady(io: Io, globals: Globals, options: StartOptions, ready: Ready): void
}

/** What the brokers of all containers take from their `exec`. */
export interface BrokerChoices {
  readonly io: Io
  /** The options of the cluster of `exec` that apply to containers too. */
  readonly shared: Pick<StartOptions, 'timing' | 'kafkaVersion'>
  readonly onLog: (line: LogLine) => void
  /** With `--trace-records`: a broker's records are read before it ends. */
  readonly keepsRecords: boolean
}

/** The options of `startEngine`. */
export interface EngineOptions extends BrokerChoices {
  /** The values of `--testcontainers-image`. */
  readonly images: readonly string[]
  /** The value of `--name`, which this process has claimed. It makes the address the same in each run. */
  readonly name: string | undefined
  /** The cluster of KAFKA_BROKERS, if a container may take its place in the variables of frameworks. */
  readonly cluster?: Cluster
  readonly warn: Warn
}

/** Disposing it removes the socket, and the containers that exist only in this process. */
export interface RunningEngine extends AsyncDisposable {
  /** The variables for the tests. Those with undefined must not be inherited. */
  readonly env: Io['env']
  readonly facts: FactsSource
  /** Closes the socket, and tells of all containers that there were. */
  finish(): Promise<ContainersResult>
}

/** In the folder of a container's report. A connection makes the broker write its notes. */
export const NOTES_SOCKET = 'notes.sock'
