// Builds the commands that messages suggest. Pasting one must do what the user asked for, on the cluster that they
// named, so suggestions are made from the typed words. Secrets are replaced by a placeholder.

import { isSecretProperty } from '@actorlog/chaos/secret-names'
import { shellWord } from '@actorlog/user-io/text'
import type { Option } from 'commander'
import type { Io } from '../io.ts'
import { commandFirst } from '../words.ts'

/** The command that was run. */
export type Typed = Pick<Io, 'words' | 'command'>

const PLACEHOLDER = 'SECRET'
const SECRET_FLAG = /^--(password|new-password)$/
/** Also within a word: `-Xsasl.password=…`, `--set=ssl.keystore.key=…`. */
const PROPERTY = /^(?:--[\w-]+=)?([\w.-]+)=/
const URL_PASSWORD = /(?<=:\/\/[^/:]*:)[^/]*(?=@)/
/** The options that choose a cluster and connect to it. */
const CONNECTION_OPTION =
  /^--(brokers|bootstrap-server|command-config|command-property|user|password|sasl-mechanism|tls|tls-ca|name)$/
/** These commands open no Kafka connection; some use the same flags for other things. */
const WITHOUT_CONNECTION =
  /^(start|demo|exec|stop|restart|logs|env|status|reset|purge|generate|completion|chaos|sim|dump-log|actor|wait ready|schema (list|get|create|check|delete)|snapshot (list|delete))( |$)/
const WITHOUT_NAME =
  /^(exec|completion|generate (alerts|grafana|completion|kafka-scripts|image)|sim|chaos run|snapshot delete)( |$)/
/** These are suggested again with some flags changed; without the others they would start without TLS, or elsewhere. */
const SERVER = /^(start|schema serve) (?=--)/

/** How a suggestion differs from the typed command. */
export interface Change {
  readonly add?: readonly string[]
  /** The first word that is `from` becomes `to`, or without one is left out. */
  readonly replace?: { readonly from: string; readonly to?: string }
}

/** The typed command with all its flags, changed as given. */
export function sameCommand({ words = [] }: Typed, { add = [], replace }: Change = {}): string {
  const all = withoutSecrets(commandFirst(words))
  if (replace !== undefined && all.includes(replace.from))
    all.splice(all.indexOf(replace.from), 1, ...(replace.to === undefined ? [] : [replace.to]))
  all.splice(all.includes('--') ? all.indexOf('--') : all.length, 0, ...add)
  return ['actorlog', ...all.map(shellWord)].join(' ')
}

/** Whether the typed command has a password, key or token. */
export function hasSecrets({ words = [] }: Typed): boolean {
  return withoutSecrets(words).some((word, at) => word !== words[at])
}

/** Another command, with the typed flags that choose the cluster, as far as it takes them. Other text is kept. */
export function onSameCluster(run: Typed, suggestion: string): string {
  // A remark may follow the command after several spaces.
  const [, program, command, rest] =
    /^((?:npx )?actorlog )((?:'[^']*'|[^'])*?)((?: {4}| -- | '--' ).*)?$/s.exec(suggestion) ?? []
  if (command === undefined || /(^| )--help$/.test(command)) return suggestion
  const typed = withoutSecrets(commandFirst(run.words ?? []))
  const path = SERVER.exec(command)?.[0]
  if (path !== undefined && `${typed.join(' ')} `.startsWith(path)) {
    const changed = command.slice(path.length)
    const kept = withoutFlags(typed, changed.split(' ')).map(shellWord)
    return `${program}${[...kept, changed].join(' ')}${rest ?? ''}`
  }
  const connects = ![command, typed.join(' ')].some((it) => WITHOUT_CONNECTION.test(it))
  // A suggestion may repeat the typed words, in which a short flag can follow others: `-qb HOST`.
  const has = (flag: string): boolean =>
    new RegExp(flag.length === 2 ? ` -[qvy]*${flag[1]}` : ` ${flag}(?![\\w-])`).test(command)
  const hasAddress = ['-b', '--brokers', '--bootstrap-server'].some(has)
  const flags = connectionWords(run, ({ short, long = '' }) => {
    if (has(long) || has(short ?? long)) return false
    return long === '--name' ? !WITHOUT_NAME.test(command) && !hasAddress : connects
  })
  return `${program}${[command, ...flags.map(shellWord)].join(' ')}${rest ?? ''}`
}

/** The typed flags that choose the cluster and connect to it. */
export function connectionWords(run: Typed, isWanted = (_: Option): boolean => true): string[] {
  const words: string[] = []
  for (let command = run.command?.() ?? null; command !== null; command = command.parent)
    for (const option of command.options) {
      const [name, flag] = [option.attributeName(), option.short ?? option.long ?? '']
      const isTyped = command.getOptionValueSource(name) === 'cli'
      if (!isTyped || !CONNECTION_OPTION.test(option.long ?? '') || !isWanted(option)) continue
      for (const value of [command.getOptionValue(name)].flat())
        words.push(...(value === true ? [flag] : [flag, String(value)]))
    }
  return withoutSecrets(words)
}

/** Without the flags, and their values, that `changed` gives anew. Another cluster also needs another directory. */
function withoutFlags(typed: readonly string[], changed: readonly string[]): string[] {
  const dropped = changed.filter((word) => word.startsWith('--'))
  if (dropped.includes('--port')) dropped.push('-p')
  if (dropped.includes('--name')) dropped.push('--dir')
  return typed.filter((word, at) => {
    const isValue = !word.startsWith('-') && dropped.includes(typed[at - 1] ?? '')
    return !isValue && !dropped.includes(word.split('=')[0] ?? '')
  })
}

function withoutSecrets(words: readonly string[]): string[] {
  return words.map((word, at) => {
    const before = words[at - 1] ?? ''
    const [flag = ''] = word.split('=')
    if (SECRET_FLAG.test(before)) return PLACEHOLDER
    if (flag !== word && isSecretProperty(flag)) return `${flag}=${PLACEHOLDER}`
    if (before === '--sasl' || flag === '--sasl') return word.replace(/:.*/s, `:${PLACEHOLDER}`)
    const [start, name = ''] = PROPERTY.exec(word) ?? []
    if (isSecretProperty(name)) return `${start}${PLACEHOLDER}`
    return word.replace(URL_PASSWORD, PLACEHOLDER)
  })
}
