// Passwords in what a report repeats.

import t from 'tap'
import { Secrets } from './secrets.ts'

t.test('a password is hidden alone, decoded and cut short', async (t) => {
  const secrets = new Secrets()
  secrets.add({ DB: 'postgresql+psycopg://app:s3cr%40t77@db/shop', PGPASSWORD: 'violated' })
  secrets.add({ OTHER: 'postgres://postgres:postgres@db', SSH_AUTH_SOCK: '/tmp/agent' })
  const texts = [
    'bad s3cr@t77',
    '"postgresql+psycopg://app:s3cr" does not exist',
    'postgres /tmp/agent',
  ]
  t.same(secrets.maskedIn({ verdict: 'violated', texts }), {
    verdict: 'violated',
    texts: ['bad PASSWORD', '"postgresql+psycopg://app:PASSWORD" does not exist', texts[2]],
  })
})
