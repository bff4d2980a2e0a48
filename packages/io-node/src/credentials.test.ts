// The redaction of texts: each form of a credential goes, and an application's own words stay.
import t from 'tap'
import { textWithoutCredentials, withoutCredentials } from './credentials.ts'

const nested = (password: string) => JSON.stringify({ body: JSON.stringify({ password, id: 7 }) })

t.test('a credential is redacted, and the text around it stays', async (t) => {
  const forms: [form: string, ...secrets: string[]][] = [
    ["host=db password='%' dbname=shop", 'hunter', 'a "b" c', "it\\'s"],
    ['password = "%" and', 'hunter', "it's a", 'a\\"b'],
    ['postgres://app:%@db/shop', 'p@ss', 'a/b', 'a@b/c', 'a#b?c', '1234', '@a'],
    ['postgres://app@server:%@db/shop', 'hunter'],
    ['Uid=app;Pwd=%;Database=shop', 'hunter', '{a;b c}'],
    ['Pwd=%;', 'hunter'],
    ['refused token=% for ann', 'hunter'],
    ['GITHUB_TOKEN="%" make', 'hunter'],
    ['/v1?token=%&page=2', 'hunter'],
    ['mysql --password % shop', 'hunter'],
    ["tool --client-secret '%' shop", 'a b'],
    ["{'password': '%', 'id': 7}", 'hunter'],
    ['{"token":"%"}', 'hunter'],
    ['{"password":%,"id":7}', '123456'],
    ['password = % in app.ini', 'hunter2'],
    ['Authorization: %\r\nHost: shop', 'Basic YTpi', 'bearer abc', 'Token abc123def456', 'S3CRET'],
    ['Authorization: %', 'AWS4-HMAC-SHA256 Credential=a, Signature=b', 'sk_live_012 was refused'],
    ['{"authorization":"%","id":7}', 'Bearer abc', 'hunter'],
    ['{\\"authorization\\":\\"%\\"}', 'Bearer abc'],
    ["{ 'set-cookie': [ '%' ] }", 'sid=abc; Path=/'],
    ['Cookie: %', 'theme=dark; sid=abc', 'theme="dark"; sid=abc'],
    ['Authorization: %\nHost: shop', 'OAuth oauth_nonce="a", oauth_signature="b"'],
    ['{"sent":"Authorization: %","id":"7"}', 'Basic YTpiYw=='],
    ['x-api-key: %', 'S3CRET', 'abcdefghijklmnop'],
  ]
  for (const [form, ...secrets] of forms)
    for (const secret of secrets)
      t.equal(textWithoutCredentials(form.replace('%', secret)), form.replace('%', '[redacted]'))
  for (const secret of ['hunter', 'a"b'])
    t.equal(textWithoutCredentials(nested(secret)), nested('[redacted]'))
  t.strictSame(withoutCredentials({ spawnargs: ['shop', '--password', 'hunter', '-v'] }), {
    spawnargs: ['shop', '--password', '[redacted]', '-v'],
  })
})

t.test('a text without a credential stays as it is', async (t) => {
  for (const text of [
    'payment authorization: declined by issuer, code 51',
    'payment authorization: insufficient funds',
    'payment authorization: declined',
    'missing authorization: user 17 is not the owner',
    'unknown product cookie: chocolate chip, order 17',
    'GET /orders?page_token=7&fromToken=ETH',
    'Unexpected token: "}"',
    'SASL needs --user, and --password or ACTORLOG_PASSWORD',
    '{"password":"","id":"7"}',
    'Invalid password: must have 8 characters',
    "option '--password <password>' argument missing",
    'GET http://shop:8080/users/ann@example.com failed',
    'http://shop:8080?mail=ann@example.com',
    '{"url":"https://shop.example","mail":"ann@example.com"}',
    '{"url":"https://ann@shop.example","port":80,"mail":"ann@example.com"}',
    'http://[::1]:8080/users/ann@example.com',
  ])
    t.equal(textWithoutCredentials(text), text)
})

t.test('a long text that repeats the beginning of a credential takes little time', async (t) => {
  const parts = ['://a:', '://a:@', 'password="', 'pwd={', 'cookie: a', 'cookie:', '--a', '\\']
  parts.push('password=\\', '--password ', 'token=', '-', 'cookie: a="')
  const before = process.cpuUsage()
  for (const part of parts) textWithoutCredentials(part.repeat(100_000))
  // Quadratic time would be minutes.
  t.ok(process.cpuUsage(before).user < 10_000_000)
})

t.test('a very long word overflows no stack', async (t) => {
  t.equal(textWithoutCredentials(`Bearer ${'a'.repeat(20_000_000)}`), 'Bearer [redacted]')
})
