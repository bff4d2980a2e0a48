// Generated commands, crashes and pauses against the pure machine. The judge is a table of simulated processes.

import { searchSize } from '@actorlog/assert/long-tests'
import * as fc from 'fast-check'
import t from 'tap'
import {
  ABSENT,
  answer,
  type Life,
  type LifeCommand,
  type LifeEvent,
  observed,
  type State,
  step,
} from './life-cycle.ts'

const machine = { step, observed, answer }
type Machine = typeof machine

const COMMANDS = ['start', 'start --if-not-running', 'stop', 'stop --if-running', 'purge'] as const
const HAPPENINGS = [
  'brokers go on',
  'owner goes on',
  'brokers fail',
  'kill brokers',
  'kill owner',
  'pause brokers',
  'pause owner',
  'resume',
  'stop over HTTP',
  'stop --now',
  'a minute passes',
] as const
type Move = LifeCommand | (typeof HAPPENINGS)[number]

interface Simulated {
  life: Life
  inbox: LifeEvent[]
  owner: 'active' | 'paused' | 'gone'
  brokers: 'opening' | 'serving' | 'closing' | 'gone'
  areBrokersPaused: boolean
  hasTakenStop: boolean
}

/** Throws at the first rule that breaks. Adds the states that commands have met to `seen`. */
function play({ step, observed, answer }: Machine, moves: Move[], seen = new Set<State>()): void {
  const all: Simulated[] = []
  let now = 0
  const living = () => all.filter((it) => it.owner !== 'gone' || it.brokers !== 'gone')
  const expect = (holds: boolean, rule: string) => {
    if (!holds) throw new Error(rule)
  }
  const state = (it = all.at(-1)) =>
    it === undefined
      ? 'absent'
      : observed(it.life.state, { owner: it.owner !== 'gone', brokers: it.brokers !== 'gone' })
  const endBrokers = (it: Simulated, outcome: 'left' | 'failed' | 'crashed') => {
    if (it.brokers === 'gone') return
    Object.assign(it, { brokers: 'gone', areBrokersPaused: false })
    it.inbox.push({ type: 'brokersEnded', outcome, how: outcome, at: now })
  }
  const take = (it: Simulated, event: LifeEvent) => {
    const { life, effects } = step(it.life, event)
    it.life = life
    it.hasTakenStop ||= event.type === 'stopAsked'
    for (const effect of effects) {
      if (effect.type === 'startBrokers') {
        expect(it.brokers === 'gone', 'an owner has one process of brokers')
        expect(!it.hasTakenStop, 'no restart follows a stop')
        it.brokers = 'opening'
      } else if (effect.type === 'end') it.owner = 'gone'
      else if (it.brokers !== 'gone') it.brokers = 'closing'
    }
  }
  const move = (what: Move, it = all.at(-1)): void => {
    if (what === 'a minute passes') now += 60_000
    else if (COMMANDS.some((command) => command === what)) command(what as LifeCommand)
    else if (it === undefined) return
    else if (what === 'brokers go on' && !it.areBrokersPaused) {
      if (it.brokers === 'closing' || it.owner === 'gone') endBrokers(it, 'left')
      else if (it.brokers === 'opening') {
        it.brokers = 'serving'
        it.inbox.push({ type: 'ready' })
      }
    } else if (what === 'owner goes on') {
      const event = it.owner === 'active' && it.inbox.shift()
      if (event) take(it, event)
    } else if (what === 'brokers fail' && it.brokers === 'opening') endBrokers(it, 'failed')
    else if (what === 'kill brokers') endBrokers(it, 'crashed')
    else if (what === 'kill owner') it.owner = 'gone'
    else if (what === 'pause brokers') it.areBrokersPaused = it.brokers !== 'gone'
    else if (what === 'pause owner' && it.owner === 'active') it.owner = 'paused'
    else if (what === 'resume') {
      it.areBrokersPaused = false
      if (it.owner === 'paused') it.owner = 'active'
    } else if (what === 'stop over HTTP' && it.brokers === 'serving') {
      it.brokers = 'closing'
      it.inbox.push({ type: 'brokersStopping' })
    } else if (what === 'stop --now' && answer('stop', state()) === 'proceed') {
      it.inbox.unshift({ type: 'stopAsked', now: true })
      endBrokers(it, 'crashed')
      if (it.owner === 'paused') it.owner = 'gone'
    }
  }
  const command = (what: LifeCommand) => {
    const verdict = answer(what, state())
    seen.add(state())
    const isEmpty = living().length === 0
    if (what.startsWith('stop')) {
      expect((verdict === 'proceed') === !isEmpty, 'stop finds every cluster, and no other')
      all.at(-1)?.inbox.push({ type: 'stopAsked', now: false })
      return
    }
    expect((verdict === 'proceed') === isEmpty, `${what} goes on exactly if nothing is alive`)
    if (verdict === 'done') expect(all.at(-1)?.brokers !== 'gone', 'a running cluster has brokers')
    if (verdict !== 'proceed' || what === 'purge') return
    const it: Simulated = {
      ...{ life: ABSENT, inbox: [], owner: 'active', brokers: 'gone' },
      ...{ areBrokersPaused: false, hasTakenStop: false },
    }
    all.push(it)
    take(it, { type: 'claimed' })
  }
  for (const each of moves) {
    move(each)
    expect(living().length <= 1, 'there are never two clusters of one name')
  }
  move('resume')
  move('stop --if-running')
  for (let turn = 0; turn < moves.length + 5; turn++) {
    move('owner goes on')
    move('brokers go on')
  }
  expect(living().length === 0, 'a stop ends the cluster in every state')
}

const moves = fc.array(
  fc.oneof(
    { weight: 2, arbitrary: fc.constantFrom<Move>('brokers go on', 'owner goes on') },
    { weight: 1, arbitrary: fc.constantFrom<Move>(...COMMANDS) },
    { weight: 1, arbitrary: fc.constantFrom<Move>(...HAPPENINGS) },
  ),
  { maxLength: 80, size: 'max' },
)
const parameters = { numRuns: searchSize(2_000, 100_000) }

t.test('one cluster at most, each command finds it, and stop ends it', async (t) => {
  const seen = new Set<State>()
  await fc.assert(
    fc.property(moves, (some) => play(machine, some, seen)),
    parameters,
  )
  t.same([...seen].sort(), ['absent', 'dead', 'restarting', 'running', 'starting', 'stopping'])
})

t.test('the judge finds planted faults', async (t) => {
  const hiding = (hidden: State): Machine => ({
    ...machine,
    answer: (command, state) => answer(command, state === hidden ? 'absent' : state),
  })
  const planted: Record<string, Machine> = {
    'a start is seen only once it is ready': hiding('starting'),
    'a restart is not seen': hiding('restarting'),
    'brokers without a supervisor are not seen': {
      ...machine,
      observed: (state, { owner }) => observed(state, { owner, brokers: owner }),
    },
    'a late ready undoes a stop': {
      ...machine,
      step: (life, event) =>
        step(event.type === 'ready' ? { ...life, state: 'starting' } : life, event),
    },
  }
  for (const [name, faulty] of Object.entries(planted)) {
    const property = fc.property(moves, (some) => play(faulty, some))
    const judged = { ...parameters, endOnFailure: true }
    await t.rejects(fc.assert(property, judged), /Property failed/, name)
  }
})

t.test('the sixth death within a minute is the last', async (t) => {
  const after = (gapMs: number) => {
    let life: Life = { ...ABSENT, state: 'running' }
    for (let death = 0; death < 6; death++) {
      const ended = { outcome: 'crashed', how: 'SIGKILL', at: death * gapMs } as const
      life = step(step(life, { type: 'ready' }).life, { type: 'brokersEnded', ...ended }).life
    }
    return life
  }
  t.match(after(1_000), { state: 'dead', restarts: 5 })
  t.match(after(20_000), { state: 'restarting', restarts: 6 })
})
