// The names of what `actorlog/actors` keeps in a cluster. That library makes its topics from them, and `chaos run`
// recognizes those topics by them. Pure.

/** What the library's connections give as their software in ApiVersions. Other clients of ours give `actorlog`. */
export const LIBRARY_SOFTWARE = 'actorlog-actors'

/** The consumer group and the topics of a kind of entity. */
export interface KindNames {
  readonly group: string
  readonly inbox: string
  readonly changelog: string
  readonly replies: string
  readonly deadLetters: string
}

/** The topics of a processor, whose name is that of its consumer group. */
export interface ProcessorNames {
  readonly changelog: string
  readonly repartition: string
  /** A person's orders to retry or skip what blocks a key. */
  readonly unblock: string
  readonly deadLetters: string
}

/** A kind of entity, which may be that of a workflow, or a processor. */
export interface LibraryProgram {
  readonly type: 'kind' | 'processor'
  readonly name: string
}

/** A committed record of a program's topic, as text. */
export interface ProgramRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
  /** The value, if it is no text. */
  readonly bytes?: Uint8Array | undefined
  readonly headers: readonly { readonly key: string; readonly value: string | null }[]
}

/** A message, record, timer or run that a program has got, and has not brought to a good end. */
export interface UnfinishedWork {
  /**
   * `waiting` is not done yet. `blocked` has failed, and holds up its key until an attempt succeeds. `failed` is a dead
   * letter or a failed run. `refused` is such a letter or run that the user's code has asked for, or a late record.
   */
  readonly state: 'waiting' | 'blocked' | 'failed' | 'refused'
  readonly what: 'message' | 'record' | 'timer' | 'run'
  /** Such as "the workflow 'order'". */
  readonly owner: string
  /** That of the entity or the run, or the key of the record. */
  readonly id: string
  /** The arguments, the input or the value, as text. */
  readonly content: string
  /** A processor stores none for a blocked key. */
  readonly error?: string | undefined
  /** The record since which it is known to be in that state. */
  readonly since: Pick<ProgramRecord, 'topic' | 'partition' | 'offset'>
}

/** Gets the records of one topic after the other, each partition in its order. */
export type WorkReader = (
  program: LibraryProgram,
  recordsOf: (topic: string) => Iterable<ProgramRecord>,
) => UnfinishedWork[]

const INBOX = /^entity\.(.+)\.inbox$/
const SNAPSHOTS = '-snapshots'

export function kindNames(kind: string): KindNames {
  const group = `entity.${kind}`
  return {
    group,
    inbox: `${group}.inbox`,
    changelog: `${group}.changelog`,
    replies: `${group}.replies`,
    deadLetters: `${group}.dead-letters`,
  }
}

/** The topic that says which records of a topic of dead letters were dealt with. */
export function doneLettersOf(deadLetters: string): string {
  return `${deadLetters}-done`
}

/** The kind whose inbox has this name. */
export function kindOfInbox(topic: string): string | undefined {
  return INBOX.exec(topic)?.[1]
}

/** The kind whose consumer group has this name. */
export function kindOfGroup(group: string): string | undefined {
  return kindOfInbox(`${group}.inbox`)
}

export function processorNames(name: string): ProcessorNames {
  return {
    changelog: `${name}-changelog`,
    repartition: `${name}-repartition`,
    unblock: `${name}-unblock`,
    deadLetters: `${name}-dead-letters`,
  }
}

export function snapshotsOf(journal: string): string {
  return journal + SNAPSHOTS
}

/** The journal whose topic of snapshots has this name. */
export function journalOfSnapshots(topic: string): string | undefined {
  return topic.endsWith(SNAPSHOTS) ? topic.slice(0, -SNAPSHOTS.length) : undefined
}
