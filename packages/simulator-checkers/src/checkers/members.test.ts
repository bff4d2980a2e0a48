// C72 and V10 on memberships written by hand: one member, whose last heartbeat arrives at second 10.
import t from 'tap'
import { keptMember } from './c72-kept-member.ts'
import type { Evidence } from './checker.ts'
import { plan, seen } from './fixtures/by-hand.ts'
import { disconnectedMember } from './v10-disconnected-member.ts'

const S = 1_000_000

const open = { connection: 1, client: 'client-1', end: undefined, disturbedAtUs: undefined }
const endedBy = (by: string, second = 11) => ({ ...open, end: { by, atUs: second * S } })
const closed = endedBy('client')

function request(connection: object, second = 10, also: object = {}) {
  const answer = { atUs: second * S, errorCode: 0 }
  const who = { group: 'billing', member: 'm', instance: null }
  return {
    broker: 1,
    connection,
    kind: 'heartbeat',
    ...who,
    arrivedAtUs: second * S,
    answer,
    ...also,
  }
}

/** The member has a session of 10 s, and is removed at `second`. */
function run(requests: object[], second: number, also: Record<string, unknown> = {}): Evidence {
  const { timing = 'fast', instance = null, how = 'removed', outages = [], faultSpans = [] } = also
  const end = {
    how,
    atUs: second * S,
    brokerUs: second * S,
    rebalanceDueUs: also['rebalanceDueUs'],
  }
  const who = { group: 'billing', groupType: 'classic', member: 'm', instance }
  const memberships = [{ broker: 1, ...who, sessionTimeoutMs: 10_000, fromUs: 0, end }]
  return seen([], {
    plan: { ...plan, cluster: { ...plan.cluster, timing } },
    members: { memberships, requests, outages },
    faultSpans,
  } as never)
}

const c72 = (evidence: Evidence) => keptMember.check(evidence).map(({ sentence }) => sentence)
const v10 = (evidence: Evidence) => disconnectedMember.check(evidence).map(({ atUs }) => atUs)

t.test('C72 accepts timeouts, a leave, a replacement, and a client that has gone', async (t) => {
  t.same(c72(run([request(open)], 20)), [])
  t.same(c72(run([request(open)], 15, { rebalanceDueUs: 15 * S })), [])
  t.same(c72(run([request(open), request(open, 12, { kind: 'leave' })], 12)), [])
  const successor = request(open, 12, { kind: 'join', member: 'n', instance: 'a' })
  t.same(c72(run([request(open), successor], 12, { instance: 'a' })), [])
  t.same(c72(run([request(open)], 12, { how: 'unloaded' })), [])
  t.same(c72(run([request(closed)], 12)), [])
  const back = [request(endedBy('network', 9), 8), request(closed)]
  t.same(c72(run(back, 12)), [], 'it was back after the fault')
})

t.test('C72 reports every other early removal', async (t) => {
  const pause = { broker: 1, kind: 'paused', fromUs: 11.5 * S, untilUs: 15 * S }
  for (const [evidence, reason] of [
    [run([request(open)], 19.9), /100 ms before its timeout, although connection 1 .* is open/],
    [run([request(open, 9), request(closed)], 12), /is open/],
    [run([request(closed)], 12, { timing: 'default' }), /has not left/],
    [run([request(closed)], 12, { instance: 'a' }), /static member/],
    [run([request(endedBy('broker'))], 12), /the broker has ended/],
    [run([request(endedBy('network'))], 12), /the network has ended/],
    [run([request({ ...closed, disturbedAtUs: 10 * S })], 12), /a fault had hit/],
    [run([request(closed)], 11.5), /only 500 ms to come back/],
    [run([request(closed)], 15, { outages: [pause] }), /was paused/],
    [run([], 5), /has not closed any/],
  ] as const)
    t.match(c72(evidence), [reason])
})

t.test('V10 reports a member that outlives its connections in an undisturbed time', async (t) => {
  const fault = { fault: 'F1', kind: 'N04', where: 'broker-1', fromUs: 0, untilUs: 9 * S }
  t.same(v10(run([request(closed)], 20)), [13_010_000])
  t.same(v10(run([request(closed)], 20, { faultSpans: [{ ...fault, kind: 'U01' }] })), [13_010_000])
  t.same(v10(run([request(closed)], 20, { faultSpans: [fault] })), [])
  t.same(v10(run([request(closed)], 12)), [])
  t.same(v10(run([request(open, 9), request(closed)], 20)), [])
  t.same(v10(run([request(closed)], 20, { instance: 'a' })), [])
  t.same(v10(run([request(closed)], 20, { timing: 'kafka' })), [])
})
