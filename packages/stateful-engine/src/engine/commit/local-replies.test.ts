// Which replies of an append stay on the thread, and that none overtakes an earlier one.
import type { Client } from '@actorlog/client'
import t from 'tap'
import { LocalReplies, receiveReplies } from './local-replies.ts'

const replyTo = (key: string, request?: () => string) => ({ record: { key, value: 'R' }, request })

function stage(...keys: string[]) {
  const client = {} as Client
  const open = new Set(keys)
  const received: string[] = []
  receiveReplies(client, 'replies', {
    awaits: (key) => open.has(key),
    receive: ({ key }) => void (open.delete(key) && received.push(key)),
  })
  const local = new LocalReplies(client, 'replies')
  const deliver = (...replies: ReturnType<typeof replyTo>[]) =>
    local.deliver(replies).map(({ key }) => key)
  return { open, received, local, deliver }
}

t.test('the topic gets the replies to others, and those without a copy', async (t) => {
  const { received, deliver } = stage('change', 'read', 'later')
  const left = deliver(
    replyTo('change'),
    replyTo('other'),
    replyTo('read', () => 'request'),
    replyTo('later'),
  )
  t.strictSame({ received, left }, { received: ['change'], left: ['other', 'read', 'later'] })
})

t.test('replies follow one through the topic until the caller has read it', async (t) => {
  const { open, received, local, deliver } = stage('a', 'b', 'c', 'd')
  local.sent([replyTo('a')])
  t.strictSame(deliver(replyTo('b')), ['b'])
  open.delete('a')
  t.strictSame(deliver(replyTo('c')), ['c'])
  open.delete('b')
  open.delete('c')
  t.strictSame([deliver(replyTo('d')), received], [[], ['d']])
})
