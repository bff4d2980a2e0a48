// The file of `chaos run --save`: the command line of a run and the roles that it has found, without any secret.

import { writeFileSync } from 'node:fs'
import { ROLES } from '@actorlog/chaos/plan'
import { readScenario, type Scenario, ScenarioError } from '@actorlog/chaos/scenario'
import { type ApplicationReport, qualifiedName } from '@actorlog/chaos-run'
import type { Warn } from '@actorlog/user-io'
import type { Option } from 'commander'
import { Document, isMap, isScalar } from 'yaml'
import { usageError } from '../command-error.ts'
import type { Io } from '../io.ts'
import { readScenarioText } from '../sim/scenario-file.ts'
import { maskedWords, secretVariables } from './chaos-repeat.ts'

/** They are about one call, and not about the application. The roles have a field of their own. */
const UNSAVED = [
  'save',
  'role',
  'plan',
  'shard',
  'json',
  'junit',
  'html',
  'quiet',
  'verbose',
  'no-color',
]
const STEP_CHOICE = /^--(step|battery|quick)(=|$)/
const HEADER = ' Run this file with `actorlog chaos run FILE`, in the folder in which it was made.'

type Word = NonNullable<Scenario['commandLine']>[number]
type Part = Exclude<Word, string>[number]

/** The words after `chaos run` that a saved file stands for. Undefined for any other file. */
export function savedWords(path: string, env: Io['env']): string[] | undefined {
  const { commandLine, roles, ...others } = contentOf(path)
  if (commandLine === undefined) return undefined
  const [other] = Object.keys(others)
  if (other !== undefined)
    throw usageError(
      `${path}: only roles may stand beside commandLine; put ${other} into another scenario file, and name that file in commandLine`,
    )
  if (!Array.isArray(commandLine)) throw usageError(`${path}: commandLine must be a list of words`)
  if (typeof (roles ?? {}) !== 'object' || Array.isArray(roles))
    throw usageError(`${path}: each line of roles must be NAME: ROLE, with a plain space`)
  for (const [name, role] of Object.entries(roles ?? {}))
    if (!ROLES.includes(role))
      throw usageError(
        `${path}: the role of ${JSON.stringify(name)} must be one of ${ROLES.join(', ')}, not ${JSON.stringify(role)}`,
      )
  const textOf = (part: Part): string => {
    if (typeof part !== 'object') return String(part)
    if (typeof part?.env !== 'string')
      throw usageError(
        `${path}: a word of commandLine is a text, or a list of texts and { env: NAME }`,
      )
    const value = env[part.env]
    if (value === undefined)
      throw usageError(`${path} needs the variable ${part.env}, which is not set`)
    return value
  }
  return [
    ...Object.entries(roles ?? {}).map(([name, role]) => `--role=${name}=${role}`),
    ...commandLine.map((word: Word) => [word].flat().map(textOf).join('')),
  ]
}

/** Whether `--save` may replace this file. */
export function isSavedFile(path: string): boolean {
  return contentOf(path).commandLine !== undefined
}

/** The options of the call come after those of the file, so that they win. So does its command. */
export function joinedWords(saved: readonly string[], given: readonly string[]): string[] {
  const [first, second] = [atDashes(saved), atDashes(given)]
  // The command that repeats a finding adds --step, which would be refused beside a saved --battery.
  const choosesSteps = second.own.some((word) => STEP_CHOICE.test(word))
  const kept = first.own.filter(
    (word, at) =>
      !choosesSteps ||
      !(STEP_CHOICE.test(word) || ['--step', '--battery'].includes(first.own[at - 1] ?? '')),
  )
  return [...kept, ...second.own, ...(second.command[1] ? second.command : first.command)]
}

/** What is saved of a run. */
export interface SavedRun {
  /** After `chaos run`. */
  readonly words: readonly string[]
  readonly options: readonly Option[]
  readonly declared: Scenario['roles']
  readonly roles: ApplicationReport['roles']
  readonly verdict: ApplicationReport['verdict']
}

/** Writes the file, and warns of each secret that the user must put into a variable. */
export function saveRun(path: string, run: SavedRun, env: Io['env'], warn: Warn): void {
  const words = withoutUnsaved(run)
  let secrets = 0
  const commandLine = words.map((word, at): Word => {
    const parts = withVariables(word, env)
    // Masking leaves its own mark as it is, so a further change shows a secret that no variable holds.
    const rest = parts.map((part) => (typeof part === 'string' ? part : 'PASSWORD')).join('')
    const shown = maskedWords(words.with(at, rest))[at]
    if (shown === rest || shown === rest.replace(/\b(Bearer|Basic) (?=PASSWORD$)/, ''))
      return rest === word ? word : parts
    const known = Object.keys(env).find((name) => env[name] === word)
    const name = known ?? `CHAOS_SECRET_${++secrets}`
    if (!known) warn(`${path} has no secret; to run it, set ${name} to the argument ${shown}`)
    return [{ env: name }]
  })
  const keyOf = (output: SavedRun['roles'][number]): string =>
    run.roles.filter(({ name }) => name === output.name)[1] ? qualifiedName(output) : output.name
  // A run without a verdict may have mistaken any role. Among declared dead letters a mere id excuses a loss, so that
  // declaration could turn a violation into a pass.
  const found = (run.verdict === 'inconclusive' ? [] : run.roles)
    .filter(({ role, isDeclared }) => role !== 'unknown' && !isDeclared)
    .filter(({ role }) => role !== 'dead-letters' || run.verdict !== 'violated')
  const roles = { ...Object.fromEntries(found.map((it) => [keyOf(it), it.role])), ...run.declared }
  const document = new Document({ commandLine, roles })
  document.commentBefore = HEADER
  const listed = document.get('roles')
  for (const output of found) {
    const node = isMap(listed) && listed.get(keyOf(output), true)
    if (isScalar(node)) node.comment = ` ${output.kind}: ${output.evidence}`
  }
  writeFileSync(path, document.toString({ lineWidth: 0 }))
}

function contentOf(path: string): Scenario {
  try {
    return readScenario(readScenarioText(path))
  } catch (error) {
    // The reader of ordinary scenarios takes more forms, and reports the mistakes.
    if (error instanceof ScenarioError) return {}
    throw error
  }
}

function atDashes(words: readonly string[]): Record<'own' | 'command', readonly string[]> {
  const at = words.includes('--') ? words.indexOf('--') : words.length
  return { own: words.slice(0, at), command: words.slice(at) }
}

function withoutUnsaved({ words, options }: SavedRun): string[] {
  const { own, command } = atDashes(words)
  const kept: string[] = []
  for (let at = 0; at < own.length;) {
    const [flag, value] = (own[at] ?? '').split('=')
    const option = options.find(({ long, short }) => flag === long || flag === short)
    const end = at + (option?.required && value === undefined ? 2 : 1)
    if (!UNSAVED.includes(option?.name() ?? '')) kept.push(...own.slice(at, end))
    at = end
  }
  return [...kept, ...command]
}

/** The user's shell may have filled a secret in. */
function withVariables(word: string, env: Io['env']): Part[] {
  let parts: Part[] = [word]
  for (const { name, value } of secretVariables(env))
    parts = parts.flatMap((part): Part[] =>
      typeof part === 'string'
        ? part.split(value).flatMap((text, at) => (at === 0 ? [text] : [{ env: name }, text]))
        : [part],
    )
  return parts.filter((part) => part !== '')
}
