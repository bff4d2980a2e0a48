// The disks of all brokers: the hooks for faults, the file systems that brokers use, and the record of what was lost
// because of which fault.
import { assert } from '@actorlog/assert'
import {
  type Damage,
  type DamagePlace,
  type DiskCall,
  type DiskFate,
  filePlace,
  type Hook,
  isOfQuorum,
  type PowerLoss,
  Rules,
} from '@actorlog/chaos/world'
import { type Files, MemoryFiles, type Random, readWhole } from '@actorlog/io-interfaces'
import type { ExcusedLoss } from '@actorlog/simulator-checkers/checkers'
import { CLEAN_SHUTDOWN_FILE, logFolderName } from '@actorlog/storage'
import type { Kernel } from '../world/kernel.ts'
import type { DiskHarm, DiskPart } from '../world/parts.ts'
import { BackgroundIo } from './background-io.ts'
import { damageFile } from './damage.ts'
import { diskDoor } from './disk-door.ts'
import { deservedLosses, overruledLosses } from './disk-ledger.ts'
import { filePaths, type HeldBatches, heldBatches } from './held-batches.ts'

/** Marks disk events in the event hash. */
const NOTE = { fate: 0xd1, damage: 0xd2, powerLoss: 0xd3, wiped: 0xd4, restored: 0xd5 } as const

/** What disks need from their surroundings. */
export interface DiskSurroundings {
  /** Timestamps of a broker's files, in ms; by default from virtual time. */
  readonly timestamp?: (broker: number) => number
  /** Blocks the broker for the duration of a slow call. */
  readonly occupy?: (broker: number, ms: number) => void
  /**
   * The electable replicas according to the controller: in sync, or eligible (KIP-966), until they return from an
   * unclean shutdown. All others truncate their logs. Undefined when unknown: then every disk counts.
   */
  readonly mayLead?: (topic: string, partition: number) => readonly number[] | undefined
  /**
   * Whether a broker is starting: after an unclean shutdown it will be removed from the in-sync set as soon as the
   * controller hears of it.
   */
  readonly isStarting?: (broker: number) => boolean
  /** The active faults, which any loss is attributed to. */
  readonly cause?: () => string
  /** Called when a fault has changed synced data: of one file, or of the whole disk. */
  readonly damaged?: (broker: number, path: string | undefined) => void
  /** Called before a broker renames a file or folder. */
  readonly renaming?: (broker: number, path: string) => void
}

/** Creates empty disks for brokers 1 to `brokers`. */
export function openDisks(
  kernel: Kernel,
  brokers: number,
  surroundings: DiskSurroundings = {},
): DiskPart {
  return new Disks(kernel, brokers, surroundings)
}

/** Records that a disk has lost. */
interface Loss {
  /** The batches that it had before. */
  readonly before: HeldBatches
  /** The number of starts of each broker at that time. */
  readonly lives: readonly number[]
  /** Stored bytes were damaged: recovery only checks unsynced data, and may continue behind the gap. */
  readonly isDamage: boolean
}

interface Disk {
  files: MemoryFiles
  snapshot: MemoryFiles | undefined
  capacityBytes: number
  /** Counts the broker's starts. */
  life: number
  /** The first of the latest starts that were only separated by clean shutdowns. */
  cleanSince: number
  isUp: boolean
  /** The end of the last slow call that has blocked its broker. */
  blockedUntilUs: number
  /** Of its newest life. */
  background?: BackgroundIo
  losses: Loss[]
  /** It may contain damage. */
  isHurt: boolean
  harm: DiskHarm
  isQuorumForgetful: boolean
}

const US_PER_MS = 1000

const HARMS: readonly DiskHarm[] = ['none', 'refused', 'unsynced', 'synced']

class Disks implements DiskPart {
  readonly #kernel: Kernel
  readonly #surroundings: DiskSurroundings
  readonly #disks: readonly Disk[]
  readonly #rules = new Rules<DiskCall, DiskFate>()
  readonly #excused: ExcusedLoss[] = []

  constructor(kernel: Kernel, brokers: number, surroundings: DiskSurroundings) {
    this.#kernel = kernel
    this.#surroundings = surroundings
    this.#disks = Array.from({ length: brokers }, (_, at) => ({
      files: this.#emptyDisk(at + 1),
      snapshot: undefined,
      capacityBytes: Number.POSITIVE_INFINITY,
      life: 0,
      cleanSince: 1,
      isUp: false,
      blockedUntilUs: 0,
      losses: [],
      isHurt: false,
      harm: 'none',
      isQuorumForgetful: false,
    }))
  }

  get hasRules(): boolean {
    return !this.#rules.isEmpty
  }

  get calls(): Hook<DiskCall, DiskFate> {
    return this.#rules
  }

  get excused(): readonly ExcusedLoss[] {
    return this.#excused
  }

  door(broker: number, deliver = (callback: () => void) => callback()): Files {
    const disk = this.#disk(broker)
    const life = ++disk.life
    if (!isClean(disk.files)) disk.cleanSince = life
    disk.isUp = true
    disk.blockedUntilUs = 0
    this.#reconsider(broker)
    if (disk.isHurt) this.#cutByRecovery(broker)
    const isOpen = (): boolean => disk.isUp && disk.life === life
    const random = this.#kernel.random(`disk/${broker}/background`)
    const background = new BackgroundIo({ kernel: this.#kernel, random, isOpen, deliver })
    disk.background = background
    return diskDoor({
      broker,
      files: disk.files,
      isOpen,
      background,
      renaming: (path) => this.#surroundings.renaming?.(broker, path),
      fateOf: (call) => {
        if (this.#rules.isEmpty) return undefined
        const made = call()
        const fate = this.#rules.fateOf(made)
        if (fate !== undefined) this.#kernel.note(NOTE.fate, broker)
        if (fate?.type === 'fail') harmed(disk, 'refused')
        else if (fate !== undefined && fate.type !== 'slow') this.#damaged(broker, made.path)
        return fate
      },
      occupy: (ms) => {
        disk.blockedUntilUs = Math.max(disk.blockedUntilUs, this.#kernel.nowUs) + ms * US_PER_MS
        this.#surroundings.occupy?.(broker, ms)
      },
      losing: (path, lose) => this.#losingSynced(broker, lose, path),
    })
  }

  leave(broker: number): void {
    const disk = this.#disk(broker)
    disk.isUp = false
    disk.files.endLife()
    for (const at of this.#disks.keys()) if (at + 1 !== broker) this.#reconsider(at + 1)
  }

  losePower(broker: number, keeps: PowerLoss, random: Random): void {
    const { files } = this.#disk(broker)
    this.leave(broker)
    this.#kernel.note(NOTE.powerLoss, broker)
    harmed(this.#disk(broker), 'unsynced')
    this.#losing(broker, () => files.losePower(random, keeps))
  }

  overruled(elected: number, topic: string, partition: number): void {
    const log = logFolderName(topic, partition)
    const [own, ...others] = [this.#disk(elected), ...this.#disks].map(({ files }) =>
      heldBatches(files, { isWanted: (each) => each === log }),
    ) as [HeldBatches, ...HeldBatches[]]
    const cause = `an unclean election of broker-${elected}`
    this.#excused.push(...overruledLosses(own, others, cause))
  }

  elected(broker: number, topic: string, partition: number): void {
    const damages = this.#disk(broker).losses.filter(({ isDamage }) => isDamage)
    if (damages.length === 0) return
    const log = logFolderName(topic, partition)
    const after = heldBatches(this.#disk(broker).files, { isWanted: (each) => each === log })
    for (const { before } of damages) {
      const own = new Map([...before].filter(([, batch]) => batch.log === log))
      this.#excused.push(...deservedLosses(own, after, [], `a damaged disk of broker-${broker}`))
    }
  }

  read(broker: number, path: string): Uint8Array | undefined {
    return readWhole(this.#disk(broker).files, path)
  }

  look(broker: number): MemoryFiles {
    return this.#disk(broker).files
  }

  harm(broker: number): DiskHarm {
    return this.#disk(broker).harm
  }

  blockedMs(broker: number): number {
    return Math.max(0, this.#disk(broker).blockedUntilUs - this.#kernel.nowUs) / US_PER_MS
  }

  isHeldUp(broker: number): boolean {
    return this.#disk(broker).background?.isHeldUp === true
  }

  isQuorumForgetful(broker: number): boolean {
    return this.#disk(broker).isQuorumForgetful
  }

  files(broker: number): ReturnType<DiskPart['files']> {
    return filePaths(this.#disk(broker).files).map((path) => {
      return { path, fileClass: filePlace(path).fileClass }
    })
  }

  damage(place: DamagePlace, damage: Damage, random: Random): string | undefined {
    const { files } = this.#disk(place.broker)
    let what: string | undefined
    const harm = () => {
      what = damageFile(files, place, damage, random)
    }
    this.#losingSynced(place.broker, harm, place.path)
    if (what !== undefined) this.#kernel.note(NOTE.damage, place.broker)
    return what
  }

  wipe(broker: number): boolean {
    const disk = this.#disk(broker)
    if (disk.isUp) return false
    this.#kernel.note(NOTE.wiped, broker)
    this.#losingSynced(broker, () => {
      disk.files = this.#emptyDisk(broker)
      disk.files.capacityBytes = disk.capacityBytes
    })
    return true
  }

  snapshot(broker: number): void {
    const disk = this.#disk(broker)
    disk.snapshot = disk.files.copy()
  }

  restore(broker: number): boolean {
    const disk = this.#disk(broker)
    const { snapshot } = disk
    if (disk.isUp || snapshot === undefined) return false
    this.#kernel.note(NOTE.restored, broker)
    this.#losingSynced(broker, () => {
      disk.files = snapshot.copy()
      disk.files.capacityBytes = disk.capacityBytes
    })
    return true
  }

  setCapacity(broker: number, bytes: number | undefined): void {
    const disk = this.#disk(broker)
    disk.capacityBytes = bytes ?? Number.POSITIVE_INFINITY
    disk.files.capacityBytes = disk.capacityBytes
  }

  /** Wraps every operation that may lose synced data. */
  #losingSynced(broker: number, lose: () => void, path?: string): void {
    this.#damaged(broker, path)
    this.#losing(broker, lose, path)
  }

  #damaged(broker: number, path: string | undefined): void {
    harmed(this.#disk(broker), 'synced', path)
    this.#surroundings.damaged?.(broker, path)
  }

  /** Wraps every operation that loses records; `path` limits the loss to its partition. */
  #losing(broker: number, lose: () => void, path?: string): void {
    this.#disk(broker).isHurt = true
    const { topic, partition } = filePlace(path ?? '')
    const log = topic === undefined ? undefined : logFolderName(topic, partition as number)
    if (path !== undefined && log === undefined) {
      lose()
      return
    }
    const look = { isWanted: (each: string) => log === undefined || each === log }
    // Includes batches behind older damage, since a broker with an open log continues to write there.
    const before = heldBatches(this.#disk(broker).files, { ...look, ignoresDamage: true })
    lose()
    if (before.size === 0) return
    const after = heldBatches(this.#disk(broker).files, look)
    const lives = this.#disks.map(({ life }) => life)
    this.#disk(broker).losses.push({ before, lives, isDamage: path !== undefined })
    this.#excuse(broker, before, after)
  }

  /**
   * A broker that has lost records may become the last one in sync when the others that had them are down: then it
   * leads with what it has left. A broker that was up all the time would have been elected instead.
   */
  #reconsider(broker: number): void {
    const disk = this.#disk(broker)
    if (disk.losses.length === 0 || this.#surroundings.mayLead === undefined) return
    const after = heldBatches(disk.files)
    disk.losses = disk.losses.filter(({ before }) =>
      [...before.keys()].some((key) => !after.has(key)),
    )
    for (const { before, lives } of disk.losses) this.#excuse(broker, before, after, lives)
  }

  /** Recovery may truncate a log at its first damage or gap: everything written behind that is lost too. */
  #cutByRecovery(broker: number): void {
    const { files } = this.#disk(broker)
    const written = heldBatches(files, { ignoresDamage: true })
    if (written.size === 0) return
    this.#excuse(broker, written, heldBatches(files, { isContiguous: true }))
  }

  #excuse(
    broker: number,
    before: HeldBatches,
    after: HeldBatches,
    lives?: readonly number[],
  ): void {
    const others = this.#disks.flatMap(({ files, isUp, life, cleanSince }, at) => {
      const isNewborn = life === cleanSince && this.#surroundings.isStarting?.(at + 1) === true
      const isThere = (isUp && !isNewborn) || isClean(files)
      const isTrusted = isThere && (lives?.[at] ?? cleanSince) >= cleanSince
      const counts = (topic: string, partition: number): boolean => {
        const leaders = this.#surroundings.mayLead?.(topic, partition)
        // A replica that cannot be elected after its return does no harm, whatever it has lost.
        if (leaders === undefined || (lives !== undefined && !leaders.includes(broker))) return true
        return isTrusted && leaders.includes(at + 1)
      }
      return at + 1 === broker ? [] : [{ files, counts }]
    })
    const cause = this.#surroundings.cause?.() ?? `broker-${broker}`
    for (const loss of deservedLosses(before, after, others, cause)) {
      // Permanent damage is found again at each start.
      if (!this.#excused.some((known) => isSameLoss(known, loss))) this.#excused.push(loss)
    }
  }

  #emptyDisk(broker: number): MemoryFiles {
    const virtual = () => Math.floor(this.#kernel.nowUs / 1000)
    const { timestamp } = this.#surroundings
    return new MemoryFiles({
      powerLoss: true,
      timestamp: timestamp === undefined ? virtual : () => timestamp(broker),
    })
  }

  #disk(broker: number): Disk {
    const disk = this.#disks[broker - 1]
    assert(disk !== undefined, 'a broker has a disk', { broker })
    return disk
  }
}

/** Remembers the worst harm; `path` limits it to one file. */
function harmed(disk: Disk, harm: DiskHarm, path?: string): void {
  if (HARMS.indexOf(harm) > HARMS.indexOf(disk.harm)) disk.harm = harm
  if (harm === 'synced' && (path === undefined || isOfQuorum(path))) disk.isQuorumForgetful = true
}

/** The last shutdown was clean, and the broker has not started since. */
function isClean(files: MemoryFiles): boolean {
  if (files.exists(`/${CLEAN_SHUTDOWN_FILE}`)) return true
  return files.list('/').folders.some((folder) => files.exists(`/${folder}/${CLEAN_SHUTDOWN_FILE}`))
}

function isSameLoss(one: ExcusedLoss, other: ExcusedLoss): boolean {
  return (
    one.topic === other.topic &&
    one.topicId === other.topicId &&
    one.partition === other.partition &&
    one.fromOffset === other.fromOffset &&
    one.toOffset === other.toOffset
  )
}
