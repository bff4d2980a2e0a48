// The command line in a pipe, beside kcat. The size is the number of lines, and the start of each process counts.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { brokers, commandLine, connect, newTopic, position } from './measure.mjs'

/** Linux's USER_HZ. */
const TICKS_PER_SECOND = 100
const TICKS_AT_LEAST = 30

function linesOf(count) {
  return Array.from({ length: count }, (_, number) => JSON.stringify(position(number)))
}

/** The CPU time of the children that have ended. */
function childrenTicks() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ')
  return Number(fields[13]) + Number(fields[14])
}

/** Repeats a short run, since the clock of children is coarse. The first run fills the cache of compiled code. */
function measuredRuns(lines, run) {
  run()
  const before = childrenTicks()
  let runs = 0
  for (; childrenTicks() - before < TICKS_AT_LEAST; runs++) run()
  return { count: runs * lines, cpuSeconds: (childrenTicks() - before) / TICKS_PER_SECOND }
}

function consuming(program, wordsOf) {
  return async (size) => {
    const cluster = await connect()
    const topic = await newTopic(cluster)
    const lines = linesOf(size)
    await cluster.producer().sendAll(
      topic,
      lines.map((value) => ({ value })),
    )
    const expected = Buffer.from(`${lines.join('\n')}\n`)
    const words = [...wordsOf(topic), '-b', brokers]
    return measuredRuns(size, () => {
      const output = execFileSync(program, words, { maxBuffer: expected.length })
      assert(output.equals(expected), `${program} has written other lines`)
    })
  }
}

function producing(program, wordsOf) {
  return async (size) => {
    const cluster = await connect()
    const topic = await newTopic(cluster)
    const input = `${linesOf(size).join('\n')}\n`
    const stdio = ['pipe', 'ignore', 'inherit']
    const words = [...wordsOf(topic), '-b', brokers]
    const result = measuredRuns(size, () => execFileSync(program, words, { input, stdio }))
    const { offset } = await cluster.producer().send(topic, { value: 'end' })
    assert.equal(Number(offset), result.count + size)
    return result
  }
}

export const LOADS = {
  'consume-lines': {
    actorlog: consuming(commandLine, (topic) => ['consume', topic, '-e', '-f', '%v\\n']),
    other: consuming('kcat', (it) => ['-C', '-e', '-q', '-X', 'fetch.wait.max.ms=10', '-t', it]),
  },
  'produce-lines': {
    actorlog: producing(commandLine, (topic) => ['produce', topic]),
    other: producing('kcat', (topic) => ['-P', '-t', topic]),
  },
}
