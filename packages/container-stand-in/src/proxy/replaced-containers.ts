// Follows the containers that have got our image, and reads each one's report before the container is gone.
import { randomUUID } from 'node:crypto'
import { posix } from 'node:path'
import { unpackTar } from 'modern-tar'
import type { Report } from '../containers/report.ts'
import { EngineError, messageOf } from '../decisions/errors.ts'
import { IMAGE_HOME, keepAdvice, LAUNCH_LINE, REPORT_FILES } from '../decisions/image-layout.ts'
import { type CreateRequest, replacementOf } from '../decisions/replacement.ts'
import type { EngineClient } from './engine-client.ts'

/** Beyond this, the oldest container's report is closed early. */
const FOLLOWED_MAX = 256

/** The notes of a container's broker, in the form that our image writes. */
export interface ContainerNotes {
  readonly container: string
  /** For each run of the broker, the oldest first. Empty if they could not be read. */
  readonly runs: readonly Uint8Array[]
  /** The broker was asked for them just before its end. */
  readonly isCurrent: boolean
}

/** A container with our image. */
export interface Replaced {
  readonly id: string
  readonly image: string
  readonly reportFolder: string
  /** The address of a ZooKeeper in another container. */
  readonly zooKeeper?: string | undefined
  /** Files of the report up to this time belong to an earlier `exec`. */
  readonly sinceMs?: number
  name: string
  isStarted: boolean
  hasBroker: boolean
  isCurrent: boolean
  runs: Uint8Array[]
}

interface Inspection {
  readonly Id: string
  readonly Name: string
  readonly Config: CreateRequest
  readonly State: { Running: boolean; Paused: boolean; ExitCode: number; FinishedAt: string }
  readonly NetworkSettings: { readonly Networks: object | null }
}

/** Compose hands a volume on to the next container, so each container has a folder of its own. */
export function newReportFolder(): string {
  return `${IMAGE_HOME}/reports/${randomUUID()}`
}

/** The replaced containers of one `exec`. */
export class ReplacedContainers {
  readonly #all = new Map<string, Replaced>()
  readonly #starting = new Set<Replaced>()
  readonly #engine: EngineClient
  readonly #report: Report
  readonly #onNotes: (notes: ContainerNotes) => void

  constructor(engine: EngineClient, report: Report, onNotes: (notes: ContainerNotes) => void) {
    this.#engine = engine
    this.#report = report
    this.#onNotes = onNotes
  }

  async add(
    made: Pick<Replaced, 'id' | 'image' | 'reportFolder' | 'zooKeeper' | 'sinceMs'>,
    name: string = made.id,
  ): Promise<void> {
    const unused = { isStarted: false, hasBroker: false, isCurrent: false, runs: [] }
    this.#all.set(made.id, { ...made, ...unused, name })
    const [oldest] = this.#all.values()
    if (oldest === undefined || this.#all.size <= FOLLOWED_MAX) return
    await this.collect(oldest)
    oldest.isCurrent = false
    this.close(oldest)
  }

  /** `key` is an id, the start of an id, or a name, which only the engine can resolve. */
  async find(key: string): Promise<Replaced | undefined> {
    if (this.#all.size === 0 || /^[0-9a-f]{64}$/.test(key)) return this.#all.get(key)
    // The client's own request will meet the same failure.
    return this.#all.get((await this.#inspect(key).catch(() => undefined))?.Id ?? '')
  }

  /** Compose starts the stopped containers of an earlier `exec` again. */
  async findOrAdopt(key: string): Promise<Replaced | undefined> {
    // The client's own request will meet the same failure.
    const found = await this.#inspect(key).catch(() => undefined)
    const made = found && !this.#all.has(found.Id) && replacementOf(found.Config)
    if (!made) return this.#all.get(found?.Id ?? key)
    const { Id: id, Name, State } = found
    const effect = State.Running ? 'is not counted' : "keeps that run's image and options"
    this.#report.warn(`${Name.slice(1)} is from an earlier exec, and ${effect}`)
    if (!State.Running)
      await this.add({ id, ...made, sinceMs: Date.parse(State.FinishedAt) }, Name.slice(1))
    return this.#all.get(id)
  }

  /** Runs `start`, unless the container would be a second broker of one ZooKeeper. */
  async start(container: Replaced, start: (onSuccess: () => void) => Promise<void>): Promise<void> {
    this.#starting.add(container)
    try {
      await this.#expectAlone(container)
      const stopWatch = container.hasBroker ? undefined : await this.#watchForBroker(container)
      await start(() => {
        if (!container.isStarted) this.#report.started(container.image)
        container.isStarted = true
        container.isCurrent = false
      })
      if (!container.isStarted) stopWatch?.()
    } finally {
      this.#starting.delete(container)
    }
  }

  /** Never throws, since the client's request must go on. */
  async collect(container: Replaced): Promise<void> {
    const { id, image, reportFolder } = container
    if (!container.isStarted) return
    try {
      const state = (await this.#inspect(id))?.State
      if (state?.Running && !state.Paused && (await this.#askBroker(id))) container.isCurrent = true
      const code = state?.ExitCode ?? 0
      // A script may have missed a file of Kafka's image. Higher codes are those of signals.
      if (code > 0 && code < 128)
        this.#report.warn(`${container.name} ended with exit code ${code}; ${keepAdvice(image)}`)
      const tar = await this.#engine.read('GET', `/containers/${id}/archive?path=${reportFolder}`)
      if (tar !== undefined) await this.#take(container, tar)
    } catch (error) {
      container.isCurrent = false
      this.#report.warn(`the report of ${container.name} was not read: ${messageOf(error)}`)
    }
  }

  close({ id, name, runs, hasBroker, isCurrent }: Replaced): void {
    if (this.#all.delete(id) && (hasBroker || runs.length > 0))
      this.#onNotes({ container: name, runs, isCurrent })
  }

  /** The notes so far of the brokers that are not yet closed. */
  presentNotes(): Promise<ContainerNotes[]> {
    const notesOf = async (container: Replaced): Promise<ContainerNotes> => {
      // On a copy, since these notes will not be current at the container's end.
      const copy = { ...container }
      await this.collect(copy)
      return { container: container.name, runs: copy.runs, isCurrent: copy.isCurrent }
    }
    return Promise.all([...this.#all.values()].filter(({ hasBroker }) => hasBroker).map(notesOf))
  }

  /** The containers are the user's, and stay as they are. */
  async finish(): Promise<void> {
    const left = [...this.#all.values()]
    await Promise.all(left.map((container) => this.collect(container)))
    for (const container of left) this.close(container)
  }

  async #inspect(key: string): Promise<Inspection | undefined> {
    const found = await this.#engine.json<Inspection>('GET', `/containers/${key}/json`)
    const container = found && this.#all.get(found.Id)
    if (container) container.name = found.Name.replace(/^\//, '')
    return found
  }

  async #expectAlone(container: Replaced): Promise<void> {
    if (container.zooKeeper === undefined) return
    const own = await this.#inspect(container.id)
    const networks = Object.keys(own?.NetworkSettings.Networks ?? {})
    for (const other of this.#all.values()) {
      if (other === container || other.zooKeeper !== container.zooKeeper) continue
      const wasStarting = this.#starting.has(other)
      const its = await this.#inspect(other.id)
      if (!wasStarting && !its?.State.Running) continue
      if (!networks.some((name) => name in (its?.NetworkSettings.Networks ?? {}))) continue
      const message = `actorlog cannot stand in for several brokers of the ZooKeeper ${other.zooKeeper}; ${keepAdvice(container.image)}`
      throw new EngineError(400, message)
    }
  }

  /** A container may vanish with its report. Only its output then tells a broker from a script that made topics. */
  async #watchForBroker(container: Replaced): Promise<() => void> {
    const path = `/containers/${container.id}/attach?stream=1&stderr=1&stdout=1`
    const output = await this.#engine.send('POST', path)
    let text = ''
    output.on('error', () => output.destroy())
    output.on('data', (chunk: Buffer) => {
      text = text.slice(-LAUNCH_LINE.length) + chunk.toString('latin1')
      container.hasBroker ||= text.includes(LAUNCH_LINE)
    })
    return () => void output.destroy()
  }

  /** False if no broker has answered, as in a container that is just ending. */
  async #askBroker(id: string): Promise<boolean> {
    const engine = this.#engine
    const command = { Cmd: ['/usr/local/bin/actorlog', '__image', 'report'], AttachStdout: true }
    try {
      const exec = await engine.json<{ Id: string }>('POST', `/containers/${id}/exec`, command)
      const output = exec && (await engine.read('POST', `/exec/${exec.Id}/start`, {}))
      return output?.includes('{"isWritten":true}') === true
    } catch {
      return false
    }
  }

  async #take(container: Replaced, tar: Buffer): Promise<void> {
    const files = (await unpackTar(tar)).sort((a, b) => a.header.name.localeCompare(b.header.name))
    container.runs = []
    for (const { header, data = new Uint8Array() } of files) {
      if (Number(header.mtime) <= (container.sinceMs ?? -1)) continue
      const name = posix.basename(header.name)
      const lines = (): string[] => Buffer.from(data).toString().split('\n').filter(Boolean)
      if (name === REPORT_FILES.failures) for (const line of lines()) this.#report.fail(line)
      else if (name === REPORT_FILES.warnings) for (const line of lines()) this.#report.warn(line)
      else if (name.endsWith('.notes')) container.runs.push(data)
    }
  }
}
