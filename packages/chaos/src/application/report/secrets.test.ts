// Passwords in what a report repeats.

import t from 'tap'
import { Secrets, withoutSecrets } from './secrets.ts'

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

t.test('the usual clients take a password in ways of their own', async (t) => {
  const commands = ['mongosh -u a -p X7', 'sqlcmd -P X7', 'etl --password X7', 'curl -u a:X7 b']
  commands.push("curl -H 'Authorization: Bearer X7'", 'REDISCLI_AUTH=X7 b', "PGPASSWORD='a X7' b")
  for (const each of commands) t.equal(withoutSecrets(each), each.replace(/(a )?X7/, 'PASSWORD'))
  const secrets = new Secrets()
  secrets.add({ POSTGRES_PASSWORD: 'orders' })
  secrets.spare(['orders'])
  t.equal(secrets.masked('from: orders'), 'from: orders')
})
