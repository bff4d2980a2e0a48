// Each checker of the library is silent about a true report, and names each kind of false one.
import { ActorlogError } from '@actorlog/client'
import t from 'tap'
import type { Notice, Violation } from '../library-workload.ts'
import type { CommittedLog, RecordStatus, StoredCommit } from '../logs/committed-log.ts'
import { checkSends, type Send } from './c80-send-outcome.ts'
import { checkTransactions, type ToldTransaction } from './c81-transaction-outcome.ts'
import { checkSkips, type Delivery } from './c82-silent-skip.ts'
import { checkCommits } from './c83-commit-outcome.ts'
import { type Acquisition, checkAcknowledgements } from './c84-acknowledgement-outcome.ts'
import { type Ask, checkActor } from './c85-durable-state.ts'
import { checkOutputs, type Output } from './c86-processor-output.ts'
import { unexpectedError } from './c87-own-errors.ts'
import { checkStops, type StopEvidence } from './c96-clean-stop.ts'
import { checkKeys } from './c97-other-keys.ts'
import { type ChainEvidence, checkChain, unfinished } from './chain-checks.ts'
import { checkEntities } from './entity-checks.ts'
import type { Call, EntityEvidence, Order } from './entity-evidence.ts'

const place = { topic: 't', partition: 0 }

/** `'a b:aborted'` has two records. */
function logOf(text: string, startOffset = 0): CommittedLog {
  const records = text.split(' ').map((word, offset) => {
    const [value = '', status = 'plain'] = word.split(':')
    return { offset, key: 'k', value, status: status as RecordStatus, atUs: offset }
  })
  return { ...place, topicId: 'id', startOffset, isDeleted: false, records }
}

function commitOf(offset: number, atUs: number, status: RecordStatus = 'plain'): StoredCommit {
  return { ...place, group: 'g', topicId: 'id', offset, status, atUs }
}

function skipped(from: bigint, to: bigint): Notice {
  const event = { type: 'recordsSkipped', message: '', reason: '', ...place, from, to } as const
  return { client: 1, atUs: 0, event }
}

function said(violations: readonly Violation[]): string {
  return violations.map(({ sentence, excuse }) => (excuse ? `excused: ${excuse}` : sentence)).join()
}

t.test('C80: sends', async (t) => {
  const at = (offset: number) => ({ written: { partition: 0, offset } })
  const check = (log: string, told: Record<string, Partial<Send>>, options = {}) => {
    const sends = Object.entries(told).map(([value, rest]) => {
      return { client: 1, value, calledAtUs: 0, ...rest }
    })
    const usual = { isIdempotent: true, expiryMs: 1_000, faultSpans: [] }
    return said(checkSends({ sends, logs: [logOf(log)], ...usual, ...options }))
  }
  t.equal(check('a b c', { a: at(0), b: at(-1), c: {}, d: {}, e: { notWritten: 'X' } }), '')
  t.match(check('a', { b: at(-1) }), /resolved .* but is in no log/)
  t.match(check('a b', { b: at(0) }), /offset 0, but is at t-0 offset 1/)
  t.match(check('a', { a: { notWritten: 'X' } }), /failed as not written \(X\)/)
  t.match(check('b a', { a: at(1), b: at(0) }), /before a, which was sent earlier/)
  t.match(check('a a', { a: at(0) }), /stored twice/)
  t.equal(check('a a', { a: at(0) }, { isIdempotent: false }), '')
  t.match(check('a a', { a: at(0) }, { expiryMs: 0.001 }), /^excused: a producer that expired/)
  const reordered = { a: at(2), b: at(1) }
  t.match(check('x b a', { x: at(0), ...reordered }), /^send of b .* before a/)
  const afterOld = { x: { ...at(0), calledAtUs: -1_000_000 }, ...reordered }
  t.match(check('x b a', afterOld), /^excused: a producer that expired/, 'by the timestamp of x')
  const faultSpans = [{ kind: 'K05', fromUs: 0, untilUs: 5 }]
  t.match(check('a', { a: { notWritten: 'X' } }, { faultSpans }), /^excused: a request/)
})

t.test('C81: transactions', async (t) => {
  const check = (log: string, told: Partial<ToldTransaction>, commits: StoredCommit[] = []) => {
    const records = new Map([
      ['a', { partition: 0, offset: 0 }],
      ['b', undefined],
    ])
    const usual = { name: 'x', calledAtUs: 0, records, isCommitCalled: true, isCommitted: false }
    const transactions = [{ ...usual, ...told }]
    return said(checkTransactions({ transactions, logs: [logOf(log)], commits, faultSpans: [] }))
  }
  const [whole, none] = ['a:committed b:committed', 'a:aborted b:aborted']
  const committed = { isCommitted: true }
  t.equal(check(whole, committed) + check(whole, {}) + check(none, { abortedBy: 'X' }), '')
  t.match(check(whole, { abortedBy: 'X' }), /reported as aborted \(X\), but a is committed/)
  t.match(check(whole, { isCommitCalled: false }), /never committed/)
  t.match(check(none, committed), /reported as committed, but a is aborted/)
  t.match(check('a:committed', {}), /took effect .* but b is aborted, missing/)
  t.match(check(`${whole} b:committed`, committed), /b is stored twice/)
  t.equal(check(whole, { groupOffset: 7 }, [commitOf(7, 0, 'committed')]), '')
  t.match(check(whole, { groupOffset: 7 }, [commitOf(7, 0, 'aborted')]), /offset is not committed/)
})

const assignment = { client: 1, partition: 0, fromUs: 10 }

function delivered(offset: number, value = 'abcd'.charAt(offset)): Delivery {
  return { assignment, offset, value, atUs: 20 + offset, doneAtUs: 20 + offset }
}

t.test('C82: skipped records', async (t) => {
  const check = (offsets: number[], options = {}) => {
    const deliveries = offsets.map((offset) => delivered(offset))
    const usual = { isOrdered: true, notices: [], logs: [logOf('a b c:aborted d')], commits: [] }
    return said(checkSkips({ deliveries, ...usual, ...options }))
  }
  t.equal(check([0, 1, 3], { commits: [commitOf(4, 30)] }), '')
  t.match(check([0, 3]), /^b at t-0 offset 1 was skipped/)
  t.equal(check([0, 3], { notices: [skipped(1n, 3n)] }), '')
  t.match(check([0, 3], { notices: [skipped(2n, 3n)] }), /^b /, 'an event covers only its range')
  t.match(check([1, 3]), /^a /)
  t.match(check([0, 1, 2]), /which is aborted/)
  t.match(check([0], { commits: [commitOf(2, 30)] }), /^b .* the group committed 2/)
  const logs = [logOf('a b c d', 3)]
  t.equal(check([3], { logs }), '', 'deleted before anyone had a position')
  t.match(check([3], { logs, commits: [commitOf(1, 5)] }), /^b /, 'deleted behind a position')
})

t.test('C83: commits', async (t) => {
  const promised = [{ by: 'close() resolved', atUs: 50, done: delivered(1) }]
  const check = (commits: StoredCommit[], notices: Notice[] = []) =>
    said(checkCommits({ promised, commits, notices }))
  const error = new ActorlogError('X', '')
  const event = { type: 'commitFailed', message: '', group: 'g', during: 'close', error } as const
  t.equal(check([commitOf(2, 40)]), '')
  t.match(check([commitOf(1, 40), commitOf(2, 60)]), /is done and not committed/)
  t.equal(check([], [{ client: 1, atUs: 40, event }]), '')
  t.not(check([], [{ client: 2, atUs: 40, event }]), '', 'told to another process')
})

t.test('C84: acknowledgements', async (t) => {
  const first = { client: 1, partition: 0, offset: 0, value: 'a', deliveryCount: 1, atUs: 0 }
  const second = { ...first, client: 2, deliveryCount: 2, atUs: 1 }
  const check = (told: Partial<Acquisition>) =>
    said(checkAcknowledgements([{ ...first, ...told }, second], [logOf('a')]))
  t.equal(check({ acknowledged: 'accept', outcome: 'failed' }), '')
  t.equal(check({ acknowledged: 'release', outcome: 'stored' }), '')
  t.match(check({ acknowledged: 'accept', outcome: 'stored' }), /client-2 received it again/)
  t.match(check({ acknowledged: 'accept', isOverlooked: true }), /got no outcome/)
  t.match(check({ value: 'b' }), /is not in the log/)
})

t.test('C85: durable state', async (t) => {
  const ask = (events: string, state: string | undefined, atUs: number): Ask => ({
    ...{ actor: 'x', events: [...events], calledAtUs: atUs, endedAtUs: atUs + 1 },
    ...(state === undefined ? {} : { state: [...state] }),
  })
  const check = (asks: Ask[], final: string, journal = final) =>
    said(checkActor({ actor: 'x', asks, final: [...final], journal: [...journal], faultSpans: [] }))
  const acknowledged = ask('a', 'a', 0)
  t.equal(check([acknowledged, ask('bc', undefined, 2), ask('d', undefined, 4)], 'abc'), '')
  t.match(check([acknowledged], ''), /a later state has none/)
  t.match(check([acknowledged, ask('', '', 2)], 'a'), /without its acknowledged event a/)
  t.match(check([ask('bc', undefined, 0)], 'b'), /has b of a message that wrote b,c/)
  t.match(check([acknowledged], 'aa'), /has a,a/)
  t.match(check([{ ...ask('a', undefined, 0), isRefused: true }], 'a'), /which was refused/)
  t.match(check([acknowledged], 'a', 'ab'), /not the 2 committed in its journal/)
})

t.test('C86: the output of a processor', async (t) => {
  // Their event times are 10, 19 and 37.
  const values = ['v0', 'v9', 'v27']
  const inputs = [logOf(values.join(' '))]
  const output = (offset: number, count: number): Output => {
    return { ...place, offset, value: values[offset] ?? 'other', count, atUs: 0 }
  }
  const check = (outputs: Output[], options = {}) =>
    said(checkOutputs({ state: 'keys', outputs, inputs, notices: [], ...options }))
  t.equal(check([output(0, 1), output(1, 2), output(2, 3)]), '')
  t.match(check([output(0, 1), output(0, 2)]), /a second output/)
  t.match(check([output(1, 1)]), /^v0 at t-0 offset 0 was skipped/)
  t.equal(check([output(1, 1)], { notices: [skipped(0n, 1n)] }), '')
  t.match(check([output(0, 1), output(1, 1)]), /has count 1, not 2/)
  t.match(check([output(3, 1)]), /is no committed record/)
  const windowed = [output(0, 1), output(1, 2), output(2, 1)]
  const closed = (count: number): Output => ({ window: 'k@10', count, atUs: 0 })
  t.equal(check([...windowed, closed(2)], { state: 'windows' }), '')
  t.match(check([...windowed, closed(1)], { state: 'windows' }), /k@10=1 in place of k@10=2/)
  t.match(check(windowed, { state: 'windows' }), /nothing in place of k@10=2/)
})

t.test('C87: errors', async (t) => {
  const check = (error: unknown) => said(unexpectedError(error, 0))
  t.equal(check(new ActorlogError('TIMED_OUT', 'late')), '')
  t.match(check(new ActorlogError('INTERNAL', 'bug')), /threw: bug/)
  t.match(check(new ActorlogError('X', 'x', { cause: new TypeError('y') })), /x, because y/)
  t.match(check(new RangeError('z')), /threw: z/)
})

interface Banked extends Partial<EntityEvidence> {
  readonly order?: Partial<Order>
  readonly told?: readonly Partial<Call>[]
  readonly balance?: number
  readonly firstDueAt?: Record<string, number>
}

/** Order 1 from account a to b, whose traces are given as `'call ring'`. By default each `call` has its output. */
function banked(
  a: string,
  b: string,
  { order, told = [{}], balance = 0, firstDueAt = {}, ...rest }: Banked = {},
) {
  const usual = { number: 1, account: 'a', to: 'b', amount: 5, ms: 9, sleepMs: 0, throws: false }
  const asked = { isTell: false, hasKey: false, calledAtUs: 0, calledAt: 0, endedAtUs: 9 }
  const call: Call = { ...asked, order: { ...usual, kind: 'transfer', ...order }, outcome: 'done' }
  const traces = (text: string) =>
    text.split(' ').flatMap((it) => (it === '' ? [] : it.includes(':') ? it : `${it}:1`))
  const accounts = new Map([
    ['a', { balance, traces: traces(a), dueAt: {}, firstDueAt }],
    ['b', { balance: 0, traces: traces(b), dueAt: {}, firstDueAt: {} }],
  ])
  const violations = checkEntities({
    calls: told.map((each) => ({ ...call, ...each })),
    audit: { accounts, atUs: 99 },
    outputs: recordsOf(...traces(a).filter((it) => it === 'call:1')),
    ...{ inbox: [], deadLetters: [], reported: [], faultSpans: [], expiryMs: 1_000 },
    ...rest,
  })
  return violations.map((it) => `${it.checker.id} ${said([it])}`).join()
}

function recordsOf(...values: string[]) {
  return values.map((value, offset) => {
    return { offset, key: 'a', value, status: 'committed' as const, atUs: offset + 5 }
  })
}

const ORDER = '{"number":1,}'

t.test('C88: money', async (t) => {
  t.equal(banked('call', 'credit'), '')
  t.equal(banked('call', 'credit', { balance: -5 }), 'C88 the balances add up to -5, not to 0')
})

t.test('C89: calls to entities', async (t) => {
  const told = (...outcomes: Call['outcome'][]) => ({
    told: outcomes.map((outcome) => ({ outcome })),
  })
  t.equal(banked('', '', told('unknown')), '')
  t.equal(banked('call', 'credit', told('refused', 'unknown')), '')
  t.match(banked('', ''), /^C89 .* acknowledged, and is not applied$/)
  t.match(banked('call', 'credit', told('refused')), /^C89 .* refused, and is applied$/)
  t.match(banked('call', 'credit', told('threw', 'unknown')), /^C89 .* refused, and is applied$/)
  t.match(banked('call call', 'credit credit'), /^C89 .* applied 2 times$/)
  const replies = [{ reply: [] }, { reply: ['call:1'] }]
  t.match(banked('call', 'credit', { told: replies }), /^C89 .* different replies/)
})

t.test('an expired producer excuses only what a second copy in the inbox explains', async (t) => {
  const expired = { inbox: recordsOf(ORDER, ORDER), expiryMs: 0.001 }
  const twice = (options: Banked) => banked('call call', 'credit credit', options)
  t.equal(twice(expired), 'C89 excused: a producer that expired before its retry')
  t.match(twice({ ...expired, expiryMs: 1_000 }), /applied 2 times$/)
  t.match(twice({ ...expired, inbox: recordsOf(ORDER) }), /applied 2 times$/)
  t.match(twice({ ...expired, told: [{ hasKey: true }] }), /2 times under one key$/)
  t.match(banked('call call call', 'credit credit credit', expired), /applied 3 times$/)
  t.match(banked('', '', expired), /is not applied$/)
  t.match(banked('call', '', expired), /^C90 .* handled 0 times$/)
  t.match(banked('', 'credit', { ...expired, order: { throws: true } }), /^C93 .* has stayed$/)
})

t.test('C90: effects of entities', async (t) => {
  t.match(banked('call', ''), /^C90 .* tell was handled 0 times$/)
  t.match(banked('call', 'credit credit'), /^C90 .* tell was handled 2 times$/)
  t.match(banked('call', 'credit', { outputs: [] }), /^C90 .* output was committed 0 times$/)
  const order = { kind: 'ask' } as const
  t.equal(banked('call', 'note', { order }), '')
  t.equal(banked('', 'note', { order: { ...order, throws: true } }), '', 'an ask is not undone')
  t.match(banked('call', '', { order }), /^C90 .* ask was handled 0 times$/)
  t.match(banked('call', 'note note', { order }), /^C90 .* ask was handled 2 times$/)
})

t.test('C91: timers', async (t) => {
  const after = (traces: string, options: Banked = {}) =>
    banked(traces, '', { order: { kind: 'after' }, ...options })
  t.equal(after('call ring'), '')
  t.equal(after('call cancelled'), '')
  t.equal(after('call ring ring ring', { order: { kind: 'every' } }), '')
  t.match(after('call ring', { order: { kind: 'every' } }), /^C91 .* fired once, not 3 times$/)
  t.match(after('call'), /^C91 .* fired 0 times, not once$/)
  t.match(after('call cancelled ring'), /^C91 .* after it was cancelled$/)
  t.match(after('call early ring'), /^C91 .* fired early$/)
  const clock = (where: string) => ({
    faultSpans: [{ fault: 'F1', kind: 'T10', where, fromUs: 0, untilUs: 5 }],
  })
  t.equal(after('call early ring', clock('client-1')), '')
  t.match(after('call early ring', clock('broker-1')), /fired early$/)
  t.match(after('call ring ring', clock('client-1')), /^C91 .* fired 2 times, not once$/)
})

t.test('C92: replies', async (t) => {
  const replied = (call: Partial<Call>) => banked('call', 'credit', { told: [call] })
  t.equal(replied({ reply: ['call:1'] }), '')
  t.match(replied({ reply: ['call:1'], endedAtUs: 4 }), /^C92 .* before its committed output/)
  t.match(replied({ reply: ['call:7', 'call:1'] }), /^C92 .* call:7 as step 1, .* has call:1$/)
})

t.test('C93: handlers that throw', async (t) => {
  const threw: Banked = { order: { throws: true }, told: [{ outcome: 'threw' }] }
  t.equal(banked('', '', threw), '')
  t.match(banked('call', '', threw), /^C93 .* its change has stayed$/)
  t.match(banked('', 'credit', threw), /^C93 .* its tell has stayed$/)
  t.match(banked('ring', '', threw), /^C93 .* its timer has stayed$/)
  t.match(banked('', '', { ...threw, outputs: recordsOf('call:1') }), /^C93 .* output has stayed$/)
  t.match(banked('', '', { ...threw, told: [{ reply: [] }] }), /^C93 .* got a reply$/)
  t.match(banked('call', 'credit poison'), /^C93 .* told a handler that threw/)
})

t.test('C94: dead letters', async (t) => {
  const marker = 'poison-1.'
  const poisoned = (letters: string[], reported: string[] | undefined) =>
    banked('call', '', { order: { kind: 'poison' }, deadLetters: recordsOf(...letters), reported })
  t.equal(poisoned([marker], [marker]), '')
  t.equal(poisoned([marker], undefined), '', 'a process has ended')
  t.match(poisoned([marker], []), /^C94 .* not reported$/)
  t.match(poisoned([], []), /^C94 .* a dead letter 0 times$/)
  t.match(poisoned([marker, marker], [marker]), /^C94 .* a dead letter 2 times$/)
  const failing = { order: { throws: true }, told: [{ isTell: true }] }
  const deadLetters = recordsOf(ORDER)
  t.equal(banked('', '', { ...failing, deadLetters }), '')
  t.match(banked('', '', failing), /^C94 .* throws, and is a dead letter 0 times$/)
  t.match(banked('call', 'credit', { deadLetters }), /^C94 .* does not throw, and is a dead letter/)
})

t.test('C95: timers and messages', async (t) => {
  /** The order is sent and stored at 1000 ms. */
  const timed = (traces: string, dueAt: number, rest: Banked = {}) => {
    const timer = { told: [{ calledAt: 1_000 }], inbox: recordsOf(ORDER), firstDueAt: { 7: dueAt } }
    return banked(traces, 'credit', { ...timer, ...rest })
  }
  t.equal(timed('call ring:7', 1_500), '')
  t.equal(timed('ring:7 call', 500), '')
  t.equal(timed('call', 500), '', 'the timer was cancelled')
  t.equal(timed('ring:7 call', 1_001) + timed('call ring:7', 999), '', 'at the same time')
  t.match(timed('ring:7 call', 1_500), /^C95 .* stored 499 ms before .* handled after it$/)
  t.match(timed('call ring:7', 500), /^C95 .* sent 500 ms after .* handled before it$/)
  const faultSpans = [{ fault: 'F1', kind: 'T01', where: 'broker-1', fromUs: 0, untilUs: 5 }]
  t.equal(timed('ring:7 call', 1_500, { faultSpans }), '')
})

t.test('C95: a chain of processors', async (t) => {
  // Their event times are 10 and 20.
  const inputs = recordsOf('v0', 'v13').map((record, partition) => {
    const records = [{ ...record, offset: 0 }]
    return { topic: 'in', topicId: 'id', partition, startOffset: 0, isDeleted: false, records }
  })
  const output = (partition: number, count: number | 'late', counted = 1) => {
    const input = { topic: 'in', partition, offset: 0, value: ['v0', 'v13'][partition] ?? '' }
    const span = [10 + 10 * partition, 20 + 10 * partition] as const
    return { key: 'n0', span, count, atUs: 0, input: { ...input, row: null, count: counted } }
  }
  const chain = (...outputs: ChainEvidence['outputs']) => ({ inputs, outputs, holdsTime: false })
  const checkers = (evidence: ChainEvidence) => checkChain(evidence).map((it) => it.checker.id)
  t.same(checkers(chain(output(0, 1))), [])
  t.same(checkers(chain(output(0, 'late'))), ['C95'])
  const failingAt = (offset: number) =>
    inputs.map((log) => ({
      ...log,
      records: log.records.map((it) => ({ ...it, offset, timestamp: 20 })),
    }))
  t.same(checkers({ ...chain(output(0, 'late')), failing: failingAt(-1) }), [])
  t.same(checkers({ ...chain(output(0, 'late')), failing: failingAt(1) }), ['C95'])
  const stamped = failingAt(0)
  t.same(checkers({ ...chain(output(0, 1)), inputs: stamped }), ['C86'], 'a broker has set 20')
  const inStampedWindow = { ...output(0, 1), span: [20, 30] as const }
  t.same(checkers({ ...chain(inStampedWindow), inputs: stamped }), [])
  t.same(checkers(chain(output(0, 2))), ['C86'])
  t.same(checkers(chain(output(0, 1, -1))), ['C86'], 'a state that was not migrated')
  t.same(unfinished(chain(output(0, 1))), ['in-1 offset 0 has not passed the chain'])
  const ahead = inputs.map((log) => ({ ...log, records: [...log.records, ...recordsOf('v27')] }))
  const last = [0, 1].map((at) => ({
    ...output(at, 'late'),
    input: { ...output(at, 1).input, value: 'v27' },
  }))
  const open = { ...chain(output(0, 1), output(1, 'late'), ...last), inputs: ahead }
  t.match(unfinished(open), [/window n0 10,20 of the chain stays open/])
  t.same(unfinished({ ...open, holdsTime: true }), [])
  const apart = { ...open, outputs: [{ ...output(0, 1), key: 'n2' }, ...open.outputs.slice(1)] }
  t.same(unfinished(apart), [], 'the later records have gone to the other partition')
})

t.test('C96: clean stops', async (t) => {
  const SECOND = 1_000_000
  const runs = [1, 2].map((process) => ({ name: 'x', process, atUs: 100 * SECOND * process }))
  const ended = { failures: [], endedAtUs: 101 * SECOND }
  const check = (life: object, rest: Partial<StopEvidence> = {}) => {
    const lives = new Map([[1, { failures: [], ...life }]])
    const usual = {
      faultSpans: [],
      healthyAtUs: 500 * SECOND,
      expiresProducers: false,
      isThrottled: false,
    }
    return said(checkStops({ runs, lives, ...usual, ...rest }))
  }
  const clean = { ...ended, isClean: true }
  const fault = (from: number, until?: number) => {
    const span = { fromUs: from * SECOND, untilUs: until && until * SECOND }
    return { faultSpans: [{ fault: 'F1', kind: 'P01', where: 'broker-1', ...span }] }
  }
  t.equal(check(clean, { runs: runs.slice(1) }), '')
  t.match(check(clean), /stopped cleanly, and again in client-2$/)
  t.match(check({}), /went on, and again/, 'after a rebalance')
  t.equal(check(ended), '', 'it was killed')
  const newer = `failed for the key "a": The state of the processor 'p' was stored with version 2, and this code has version 1.`
  const held = { failures: [{ atUs: 150 * SECOND, message: newer }] }
  const ofKey = (key: string) => ({ runs: runs.map((it) => ({ ...it, process: 1, key })) })
  t.equal(check(held, ofKey('a')), 'excused: a key that failed for a state of newer code')
  t.match(check(held, ofKey('b')), /went on, and again/, 'another key')
  t.equal(check(clean, fault(80, 90)) + check(clean, fault(10)), '')
  t.match(check(clean, fault(10, 80)), /stopped cleanly/, 'a fault long before')
  t.match(check(clean, fault(110, 120)), /stopped cleanly/, 'a fault after the stop')
  t.match(check(clean, { ...fault(10), healthyAtUs: 99 * SECOND }), /stopped cleanly/)
  const failed = { ...clean, failures: [{ atUs: 100 * SECOND, message: 'refused' }] }
  t.match(check(failed), /it reported: refused$/)
  t.match(check(failed, { expiresProducers: true }), /^excused/)
  t.match(check(clean, { expiresProducers: true }), /stopped cleanly/)
  const message = 'the coordinator has aborted the transaction'
  const aborted = { failures: [{ atUs: 100 * SECOND, message }] }
  t.match(check(aborted, { isThrottled: true }), /^excused/)
  t.match(check(aborted), /^the handler/)
  t.match(check(failed, { isThrottled: true }), /^the handler/)
})

t.test('C97: other keys', async (t) => {
  const check = (causes: string[], stopped: string[]) =>
    said(checkKeys({ causes, stopped, atUs: 0 }))
  t.equal(check(['a rollback'], []) + check([], ['a stops']), '')
  t.equal(check(['a rollback'], ['a stops']), 'a stops, after a rollback')
})
