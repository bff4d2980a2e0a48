// The phases that each policy leads through.

import { compileScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { type Policy, policyOf } from '../../facts/policy.ts'
import { type PhaseEnd, RunMachine } from './run-machine.ts'

function phases(policy: Policy, moments: number, ends: Record<string, PhaseEnd> = {}) {
  const [machine, names] = [new RunMachine(policy), [] as string[]]
  while (machine.phase.name !== 'ended') {
    const name = Object.values(machine.phase).join('')
    names.push(name)
    machine.ended(ends[name] ?? { type: 'done', ...(name === 'plan' && { moments }) })
  }
  return names.join(' ')
}

const plan = compileScenario({ faults: [{ at: 0, kind: 'kill' }] })

t.test('the battery, a file, one step and a quick run differ only in their steps', async (t) => {
  const first = 'start baseline plan try0 recover0 compare0'
  t.equal(phases(policyOf(plan, 'battery'), 1), `${first} file-faults heal`)
  t.equal(phases(policyOf(plan, 'battery', 'redelivery'), 2), `${first} try1 heal`)
  t.equal(phases(policyOf(plan, 'file'), 0), 'start baseline plan file-faults heal')
  t.equal(phases(policyOf(plan, 'simulation'), 0), 'start timed-faults heal')
  t.equal(phases(policyOf(plan, 'battery', 'settings'), 0), 'start observe')
})

t.test('no fault follows a phase that has ended the faults', async (t) => {
  const policy = policyOf(plan, 'battery')
  t.equal(phases(policy, 3, { start: { type: 'unjudgeable' } }), 'start heal')
  t.equal(phases(policy, 3, { try0: { type: 'decided' } }), 'start baseline plan try0 heal')
  t.equal(phases(policy, 3, { baseline: { type: 'unjudgeable' } }), 'start baseline plan heal')
  t.equal(phases(policy, 3, { plan: { type: 'planned', doubts: [] } }), 'start baseline plan heal')
  const stuck = { recover0: { type: 'stuck', sinceMs: 1 } } as const
  t.equal(phases(policy, 3, stuck), 'start baseline plan try0 recover0 heal')
})
