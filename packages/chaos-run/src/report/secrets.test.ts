// Passwords in what a report repeats.

import t from 'tap'
import { Secrets, withoutPassword, withoutSecrets } from './secrets.ts'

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
  commands.push('API_CLIENT_AUTH=X7 b')
  for (const each of commands) t.equal(withoutSecrets(each), each.replace(/(a )?X7/, 'PASSWORD'))
  const secrets = new Secrets()
  secrets.add({ POSTGRES_PASSWORD: 'orders' })
  secrets.spare(['orders'])
  t.equal(secrets.masked('from: orders'), 'from: orders')
})

t.test('no part of a password is left, whatever its characters and their escapes', async (t) => {
  for (const character of [...'&;\'" \\/?#@:%$+=<é😀']) {
    for (const password of [`Head${character}Tail93`, `Q${character}Z`]) {
      const keywords = `host=db user=app password='${password.replace(/['\\]/g, '\\$&')}'`
      const url = `postgres://app:${encodeURIComponent(password).replace("'", '%27')}@db/shop`
      for (const address of [keywords, url]) {
        const secrets = new Secrets()
        secrets.add({ DB: address })
        const texts = [
          `cannot start with ${address}`,
          `host=db password=${password} dbname=shop`,
          JSON.stringify({ address, password }).replaceAll('&', '\\u0026'),
          `postgres://app:${password}@db`,
          `host=db password=${[...password].slice(0, -1).join('')}`,
        ]
        for (const text of [...texts.map((it) => secrets.masked(it)), withoutPassword(address)])
          if (/Head|Tail|Q|Z/.test(text)) t.fail(text, { password })
      }
    }
  }
  t.equal(withoutSecrets('host=db password=a&b;c port=1'), 'host=db password=PASSWORD port=1')
})

t.test('an address that is refused has its password hidden too', async (t) => {
  const addresses = [
    'mongodb://db/shop?authMechanismProperties=AWS_SESSION_TOKEN:X7',
    'mongodb://app:a/X7@db/shop',
    'mongodb+srv://app:$X7@db/shop',
    'mongodb://app:$X7@a:1,b:2/shop',
    'https://app:a/X7@api/shop',
    'https://me@shop:a/b@X7@api/shop',
    'https://app:X7@api/users?mail=a@b',
    'https://app:X7@registry/@scope/name',
    'postgres://me@db:5432/shop|a@b',
    'postgres://me@srv:a@b/X7@db/shop',
    'postgres://app:12/X7@db/shop',
    'postgres://app:$a/X7@db/shop',
    'postgres://app:a@a/X7@db/shop',
    'postgres://db:5432/shop?user=a@b',
    '{"url":"http://api:8080","path":"/a","mail":"a@b"}',
    'http://api:8080/users/a@b',
  ]
  for (const each of addresses) t.equal(withoutPassword(each), each.replace(/[^:]*X7/, 'PASSWORD'))
})
