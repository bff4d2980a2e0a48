// Which topics are the library's, and which only have such a name.
import t from 'tap'
import { batteryFeeds } from '../run/setup/battery-feeds.ts'
import { ApplicationHistory } from './application-history.ts'
import type { WireEvent } from './events.ts'

const KIND = ['entity.cart.changelog', 'entity.cart.inbox', 'entity.cart.replies']

function lookUp(topics: readonly string[]): WireEvent {
  return { type: 'topicsMissing', request: 1, topics }
}

function join(group: string): WireEvent {
  return {
    type: 'joined',
    request: 1,
    group,
    memberId: 'm',
    instanceId: null,
    groupType: 'classic',
  }
}

function send(topic: string, isTransactional = true): WireEvent {
  const batches = [{ topic, partition: 0, producerId: -1, isTransactional, records: [] }]
  return { type: 'produce', request: 1, broker: 1, connection: 1, acks: 1, batches }
}

function fetch(topic: string): WireEvent {
  return { type: 'fetch', request: 1, positions: [{ topic, partition: 0, offset: 0 }] }
}

function historyOf(isOfLibrary: boolean, ...events: WireEvent[]): ApplicationHistory {
  const history = new ApplicationHistory({ now: () => 0 })
  for (const event of events) history.observe(event, { isOfLibrary })
  return history
}

const TRAFFIC = [
  ...[lookUp(KIND), join('entity.cart'), fetch('entity.cart.inbox'), send('entity.cart.replies')],
  ...[join('intake'), fetch('orders'), send('intake-dead-letters'), send('invoices')],
  ...[send('ledger-snapshots', false), fetch('ledger')],
]

t.test("the library's topics are neither fed nor outputs", async (t) => {
  const history = historyOf(true, ...TRAFFIC)
  t.same(history.topics, ['invoices', 'orders'])
  t.same([...history.groups], ['intake'])
  t.same(batteryFeeds(history, []), [{ kind: 'feed', params: { topic: 'orders' } }])
})

t.test("a journal is not fed for the application's own consumer", async (t) => {
  const history = historyOf(true, ...TRAFFIC)
  history.observe(fetch('ledger'))
  t.same(history.topics, ['invoices', 'orders', 'ledger'])
  t.same(batteryFeeds(history, []), [{ kind: 'feed', params: { topic: 'orders' } }])
})

t.test("the same names are the application's on any other connection", async (t) => {
  t.same(historyOf(false, ...TRAFFIC).topics, [
    ...['entity.cart.replies', 'intake-dead-letters', 'invoices', 'ledger-snapshots'],
    ...['entity.cart.inbox', 'orders', 'ledger'],
  ])
})

t.test("a handler's topic stays the application's, whatever its name", async (t) => {
  const names = [
    'entity.mail.inbox',
    'entity.mail.replies',
    'other-dead-letters',
    'orders-snapshots',
  ]
  const sends = names.map((name) => send(name))
  const history = historyOf(true, join('intake'), lookUp(names), ...sends, fetch('orders'))
  t.same(history.topics, [...names, 'orders'])
})
