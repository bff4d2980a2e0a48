// The addresses of databases as real services write them.

import { databaseAddress, serviceAddress } from '@actorlog/chaos/scenario'
import t from 'tap'
import { withoutSecrets } from '../report/secrets.ts'

const login = { user: 'app', password: 'p@ss', database: 'shop', host: 'db' }
const postgres = { dialect: 'postgres', port: 5432, ...login }
const mysql = { dialect: 'mysql', port: 3306, ...login }

t.test('the address of a server is read in the forms of various drivers', async (t) => {
  const forms: [string, object][] = [
    ['postgres://app:p%40ss@db/shop', { ...postgres, tls: 'if-needed' }],
    ['postgresql+asyncpg://app:p@ss@db:5432/shop?ssl=require', { ...postgres, tls: 'always' }],
    ['postgresql://app:p%40ss@db/shop?schema=billing', { ...postgres, schemas: ['billing'] }],
    [
      'jdbc:postgresql://db/shop?user=app&password=p@ss&sslmode=disable',
      { ...postgres, tls: 'never' },
    ],
    ["host=db dbname=shop user=app password='p@ss'", postgres],
    ['Host=db;Database=shop;Username=app;Password=p@ss', postgres],
    [
      'postgres://[::1]:6543/shop?sslmode=verify-full&sslrootcert=ca.pem',
      { host: '::1', port: 6543, tls: 'verified', tlsFiles: { ca: 'ca.pem' } },
    ],
    ['postgresql:///shop?host=/var/run/postgresql', { host: '/var/run/postgresql' }],
    ['mysql+pymysql://app:p%40ss@db/shop?charset=utf8mb4', mysql],
    ['jdbc:mariadb://db:3306/shop?user=app&password=p%40ss', mysql],
    ['app:p@ss@tcp(db:3306)/shop?parseTime=true&tls=skip-verify', { ...mysql, tls: 'always' }],
    ['mysql://app:p@ss@tcp(db)/shop', mysql],
    ['mysql://localhost/shop?socketPath=/tmp/my.sock', { host: '/tmp/my.sock' }],
    ['mysql://db/shop?ssl={"rejectUnauthorized":true}', { tls: 'verify-ca' }],
    ['postgres://db/shop?sslmode=verify-ca&sslrootcert=ca.pem', { tls: 'verify-ca' }],
    ['postgres://db/shop?sslrootcert=system', { tls: 'verified' }],
    ['mysql://db/shop?ssl-mode=VERIFY_IDENTITY', { tls: 'verified' }],
    ['mysql://db/shop?ssl={"rejectUnauthorized":false}', { tls: 'always' }],
    ['mongodb://app:p%40ss@db/shop', { dialect: 'mongodb', port: 27017, ...login }],
    ['app:p@ss@/shop', { ...mysql, host: 'localhost' }],
    ['Server=db;Port=3306;Database=shop;Uid=app;Pwd=p@ss', mysql],
  ]
  for (const [text, address] of forms) {
    t.match(databaseAddress(text), address, text)
    t.notMatch(withoutSecrets(text), /p(@|%40)ss/, text)
  }
  const spring = { SPRING_DATASOURCE_USERNAME: 'app', SPRING_DATASOURCE_PASSWORD: 'p@ss' }
  t.match(databaseAddress('jdbc:mysql://db/shop', spring, 'SPRING_DATASOURCE_URL'), mysql)
  const unrelated = { USER: 'root', PASSWORD: 'other', PGUSER: 'app', PGPASSWORD: 'p@ss' }
  t.match(databaseAddress('postgres://db/shop', unrelated), postgres)
})

t.test('a file of SQLite is found by each meaning of its URL', async (t) => {
  const forms = {
    'shop.db': ['shop.db'],
    'C:\\data\\shop': ['C:\\data\\shop'],
    'file:./dev.db?connection_limit=1': ['./dev.db', 'prisma/dev.db'],
    'file:///data/a%20b.db': ['/data/a b.db'],
    'sqlite+aiosqlite:///./shop.db': ['./shop.db', '/./shop.db'],
    'sqlite:////data/shop.db': ['/data/shop.db'],
    'sqlite://shop.db': ['shop.db'],
    'jdbc:sqlite:shop.db': ['shop.db'],
    'Data Source=shop.db;Cache=Shared': ['shop.db'],
  }
  for (const [text, paths] of Object.entries(forms))
    t.strictSame(databaseAddress(text), { dialect: 'sqlite', paths }, text)
})

t.test('any other address gets its cause, and is not quoted', async (t) => {
  const causes = {
    'mongodb+srv://app:hunter2@db/shop': /SRV/,
    'mongodb://app:hunter2@a,b/shop': /several hosts/,
    'redis://app:hunter2@db/0': /address of redis.*--stored/,
    'postgres://app:hunter2@a:5432,b:5432/shop': /several hosts/,
    'postgres://app:hunter2/x@db/shop': /write \/ as %2F/,
    'postgres://app:hunter2@db:99999/shop': /no valid port/,
    'mysql://app:hunter2@db': /names no database/,
    'sqlite:///:memory:': /memory/,
    ':memory:': /memory/,
    'localhost:5432': /no address of a database/,
  }
  for (const [text, cause] of Object.entries(causes)) {
    t.match(databaseAddress(text), cause, text)
    t.notMatch(databaseAddress(text), /hunter2/)
  }
})

t.test('the proxy and the reader take an address for the same server', async (t) => {
  for (const text of [
    'Host=localhost;Database=shop',
    'Host=db:6;Database=shop;',
    'Server=db;Database=shop;Pwd="a;port=9"',
    "password='a port=9' host = 'db' dbname=shop",
    'pgx://app@db/shop',
    'POSTGRES://db/shop',
    'mysql2://db/shop',
    'app:p@ss@tcp(db)/shop',
    'app:p@ss@/shop',
    'postgresql:///shop?host=db',
  ]) {
    const [read, proxied] = [Object(databaseAddress(text)), serviceAddress(text)]
    t.same([proxied?.host, proxied?.port], [read.host, read.port], text)
    const host = read.host === 'localhost' ? 'localhost' : '127.0.0.1'
    t.same(databaseAddress(proxied?.via(7) ?? ''), { ...read, host, port: 7 }, text)
  }
  t.equal(serviceAddress('postgres://db/shop', { PGPORT: '6' })?.port, 6)
})

t.test('a service may have a slash in its password', async (t) => {
  t.equal(
    serviceAddress('postgres://u:p/a@localhost:5432/x')?.via(9),
    'postgres://u:p/a@localhost:9/x',
  )
})
