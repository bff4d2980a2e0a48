// An error that ends a run, as a finding. Files are named without their paths, so it is the same on any machine.
import type { Finding } from '@actorlog/simulator-checkers/checkers'

/** Findings of this checker are about the simulation itself: it crashed, or did not end. */
export const RUN_CHECKER = 'run'

const STACK_LINES_MAX = 12
/** A line of a stack: the function, unless it has no name, and the file with its line. */
const FRAME = /^ +at (?:(.+?) \()?.*?([^/\\]+:\d+):\d+\)?$/gm

/** `error` is what was thrown, or the reason in words. */
export function errorFinding(error: unknown, atUs: number): Finding {
  const { message, stack = '' } = error instanceof Error ? error : { message: String(error) }
  const calls = [...stack.matchAll(FRAME)]
    .filter(([, name]) => name !== 'assert')
    .map(([, name, place = '']) => (name === undefined ? place : `${name} (${place})`))
    .slice(0, STACK_LINES_MAX)
  const finding = { checker: RUN_CHECKER, atUs, operations: [] }
  const sentence = `the run did not complete: ${message}`
  if (calls.length === 0) return { ...finding, sentence }
  return { ...finding, sentence: `${sentence}, in ${calls[0]}`, stack: calls }
}
