// Each stored program of a release goes on rightly, or is refused and is right after the changelog's step.
import { searchSize } from '@actorlog/assert/long-tests'
import * as library from 'actorlog'
import * as actors from 'actorlog/actors'
import t from 'tap'
import { releaseFile, releasesWith } from '../releases/release-files.ts'
import { judgeData, RESULTS } from './judge.ts'

const today = { ...library, ...actors }
const timeout = 300_000

const { emitWarning } = process
process.emitWarning = () => {}
t.teardown(() => void Object.assign(process, { emitWarning }))
t.setTimeout(3 * timeout)

for (const release of releasesWith(RESULTS))
  t.test(`the states of ${release} open whole`, { timeout }, async (t) => {
    const verdict = await judgeData(today, releaseFile(release, ''), searchSize(45, 120))
    t.strictSame(verdict.findings, [])
    t.ok(verdict.unchanged > 0, `${verdict.unchanged} go on unchanged`)
    t.ok(verdict.refused > 0, `${verdict.refused} are refused, and are right after the step`)
  })
