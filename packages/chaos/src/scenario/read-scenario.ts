// Scenario files: YAML, which includes JSON.
import { type Document, isNode, isScalar, LineCounter, parseDocument, visit } from 'yaml'
import { Field } from './field.ts'
import type { Scenario } from './scenario.ts'
import { ScenarioError } from './scenario-error.ts'
import { withWrittenNumbers } from './written-numbers.ts'

/** More than anyone writes by hand. */
const SCENARIO_CHARACTERS_MAX = 1_000_000
/** Aliases can expand a few lines enormously; scenarios hardly need any. */
const EXPANSIONS_MAX = 100
/** Resolving an alias searches the whole document. */
const ALIASES_MAX = 1_000
const NESTING_MAX = 64

/** Changes the parsed document before it becomes data. */
type Fill = (document: Document, lineAt: (offset: number) => string) => void

/** Reads a scenario from a file's text; its contents are validated when it is compiled. */
export function readScenario(text: string, fill?: Fill): Scenario {
  if (text.length > SCENARIO_CHARACTERS_MAX)
    throw new ScenarioError('', `a scenario has at most ${SCENARIO_CHARACTERS_MAX} characters`)
  const field = new Field(parsed(text, fill))
  if (!field.isFields) throw field.wrong('a scenario: name, topics, workloads, faults')
  return field.value as Scenario
}

function parsed(text: string, fill?: Fill): unknown {
  const lineCounter = new LineCounter()
  const lineAt = (offset = 0): string => `line ${lineCounter.linePos(offset).line}`
  // The library compares every key with every other, and quotes the source for each error: both take quadratic time.
  const options = {
    lineCounter,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'error',
  } as const
  const document = parseDocument(text, options)
  // YAML only warns of an unknown tag, and would read `!env TOPIC` as the text TOPIC.
  const error = document.errors[0] ?? document.warnings[0]
  if (error !== undefined) {
    const reason = OWN_WORDS[error.code] ?? error.message
    throw new ScenarioError(lineAt(error.pos[0]), reason)
  }
  check(document, (node, reason) => {
    return new ScenarioError(lineAt(isNode(node) ? node.range?.[0] : 0), reason)
  })
  fill?.(document, lineAt)
  try {
    return withWrittenNumbers(document, document.toJS({ maxAliasCount: EXPANSIONS_MAX }))
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    const isExcessive = reason.includes('alias count')
    throw new ScenarioError(
      '',
      isExcessive ? `aliases expand more than ${EXPANSIONS_MAX} times` : reason,
    )
  }
}

const TOO_DEEP = `is nested more than ${NESTING_MAX} levels deep`

/** For errors whose own message speaks to a programmer. */
const OWN_WORDS: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'a second document begins; a file holds one scenario',
  RESOURCE_EXHAUSTION: TOO_DEEP,
}

/** Refuses what is valid syntax but no finite, unambiguous data. */
function check(document: Document, fault: (node: unknown, reason: string) => Error): void {
  const anchors = new Map<string, unknown>()
  let aliases = 0
  const enter = (node: { readonly anchor?: string }, path: readonly unknown[]): void => {
    // The path holds the document, and a pair for each level of a map.
    if (path.filter(isNode).length > NESTING_MAX + 1) throw fault(node, TOO_DEEP)
    if (node.anchor !== undefined) anchors.set(node.anchor, node)
  }
  visit(document, {
    Scalar: (_, node, path) => enter(node, path),
    Seq: (_, node, path) => enter(node, path),
    Map: (_, node, path) => {
      enter(node, path)
      const names = new Set<unknown>()
      for (const { key } of node.items) {
        if (!isScalar(key)) continue
        if (names.has(key.value)) throw fault(key, `${String(key.value)} is given twice`)
        names.add(key.value)
      }
    },
    Alias: (_, node, path) => {
      const { source } = node
      const target = anchors.get(source)
      aliases += 1
      if (aliases > ALIASES_MAX) throw fault(node, `a scenario has at most ${ALIASES_MAX} aliases`)
      if (target === undefined) {
        throw fault(
          node,
          `*${source} refers to no anchor &${source}; if it is text, write '*${source}'`,
        )
      }
      if (path.some((each) => each === target)) throw fault(node, `*${source} contains itself`)
    },
  })
}
