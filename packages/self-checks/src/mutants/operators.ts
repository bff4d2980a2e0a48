// Finds the operators in a source file that a slip could turn into another, and draws a sample of them.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { type ESTree, parseSync, Visitor } from 'rolldown/utils'
import type { Edit } from './mutant.ts'

const PAIRS = ['< <=', '> >=', '=== !==', '&& ||', '+ -', '* /', '+= -=', '&&= ||=']
const CHANGED = new Map(
  PAIRS.flatMap((pair) => {
    const [one = '', other = ''] = pair.split(' ')
    return [[one, other] as const, [other, one] as const]
  }),
)

/** One changed operator. */
export interface OperatorChange {
  /** The source file and line: `packages/raft/src/votes.ts:12`. */
  readonly place: string
  /** The operator and its operands, with the change in brackets: `epoch [< to <=] 0`. */
  readonly summary: string
  readonly edit: Edit
}

/** What to draw. */
export interface OperatorSample {
  readonly size: number
  readonly seed: string
  /** Parts of a source file's path, or `file.ts:line`; none means all files. */
  readonly words: readonly string[]
}

type Operation = ESTree.BinaryExpression | ESTree.LogicalExpression | ESTree.AssignmentExpression

/** Every change of one operator in `module` (`raft/votes`), whose file is `path`. */
export function operatorChangesIn(module: string, path: string): OperatorChange[] {
  const code = readFileSync(path, 'utf8')
  const changes: OperatorChange[] = []
  const add = ({ operator, left, right }: Operation | ESTree.PrivateInExpression): void => {
    const put = CHANGED.get(operator)
    if (put === undefined) return
    const between = code.slice(left.end, right.start)
    const blanked = between.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, (it) => ' '.repeat(it.length))
    const at = left.end + blanked.indexOf(operator)
    const line = code.slice(0, at).split('\n').length
    const [before, after] = [left, right].map(({ start, end }) => shortened(code.slice(start, end)))
    changes.push({
      place: `packages/${module.replace('/', '/src/')}.ts:${line}`,
      summary: `${before} [${operator} to ${put}] ${after}`,
      edit: { in: module, find: operator, put, at },
    })
  }
  const visitor = { BinaryExpression: add, LogicalExpression: add, AssignmentExpression: add }
  new Visitor(visitor).visit(parseSync(path, code).program)
  return changes
}

/** The sample in random order, so a run that is stopped early is a sample too. */
export function drawOperators(
  all: readonly OperatorChange[],
  { size, seed, words }: OperatorSample,
): OperatorChange[] {
  const isNamed = (place: string, word: string): boolean =>
    word.includes(':') ? place.endsWith(word) : place.includes(word)
  // Ranked by hash, so that a change of one file leaves the others' ranks alone.
  return all
    .filter(({ place }) => words.length === 0 || words.some((word) => isNamed(place, word)))
    .map((change) => {
      const hash = createHash('sha256').update(`${seed} ${change.edit.in} ${change.edit.at}`)
      return { change, rank: hash.digest().readUIntBE(0, 6) }
    })
    .sort((a, b) => a.rank - b.rank)
    .slice(0, size)
    .map(({ change }) => change)
}

function shortened(operand: string): string {
  const text = operand.replace(/\s+/g, ' ')
  return text.length <= 50 ? text : `${text.slice(0, 24)}…${text.slice(-25)}`
}
