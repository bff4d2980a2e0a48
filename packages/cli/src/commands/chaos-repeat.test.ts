// The command that repeats a finding has the new options once, and no password.

import { shellWord } from '@actorlog/user-io/text'
import t from 'tap'
import { repeatCommand } from './chaos-repeat.ts'

/** PowerShell needs it in quotes. */
const end = shellWord('--')
const url = 'postgres://app:S3CRET@db/shop'
const repeated = (words: string[], options = ['--step', 'backlog']) =>
  repeatCommand(['chaos', 'run', ...words], options, { DB: url, DB_PASSWORD: 'hunter22' }).replace(
    'actorlog chaos run ',
    '',
  )

t.test('the options take the place of those that were given', async (t) => {
  t.equal(repeated(['--step=x', '--step', 'y', 'a.yaml']), '--step backlog a.yaml')
  t.equal(
    repeated(['--seed', '1', '--', 'a', '--seed'], ['--seed', '7']),
    `--seed 7 ${end} a --seed`,
  )
  t.equal(repeated(['--battery', 'quick', '--shard=2/4', 'a.yaml']), '--step backlog a.yaml')
  t.equal(repeated(['--quick', 'a.yaml'], ['--quick']), '--quick a.yaml')
})

t.test('the password of a database is masked in every form that the option takes', async (t) => {
  for (const given of [
    'DATABASE_URL=postgres://me@srv:hunter2@localhost/db',
    '5432=postgres://me:$unter2@localhost/db',
    'postgres://me:hun ter2@localhost/db',
    'postgres://me:%24unter2@localhost/db',
    'me:$unter2@tcp(localhost)/db',
    'Host=localhost;Password=hun ter2;Database=db',
    'Host=localhost;Password="hun;""ter2";Database=db',
    'host=localhost password=hun\\ ter2 dbname=db',
    "host=localhost password='$un ter2' dbname=db",
  ])
    t.match(repeated(['--database', given], []), /^(?!.*ter2).*PASSWORD.*db/, given)
})

t.test('a secret becomes its variable, or is masked', async (t) => {
  for (const [given, shown] of [
    [`psql ${url} -c q`, `psql \${DB} -c q`],
    [`psql '${url}' -c q`, `psql "\${DB}" -c q`],
    ['mysql -phunter22 -e q', `mysql -p\${DB_PASSWORD} -e q`],
    ['mysql -h db -pabc -e q', 'mysql -h db -pPASSWORD -e q'],
    ['mysql -p"$PW" -e q', 'mysql -p"$PW" -e q'],
    ['redis-cli -a abc keys', 'redis-cli -a PASSWORD keys'],
    ['PGPASSWORD=abc psql -p5432', 'PGPASSWORD=PASSWORD psql -p5432'],
    ['psql postgres://a:b@c@db/x', 'psql postgres://a:PASSWORD@db/x'],
  ] as const)
    t.equal(repeated(['--stored', given], []), `--stored '${shown}'`)
  t.equal(
    repeated(['--sasl', 'app:abc', '--', 'app', 'root:abc@tcp(db:3306)/x'], []),
    `--sasl app:PASSWORD ${end} app 'root:PASSWORD@tcp(db:3306)/x'`,
  )
})

t.test("a password among the application's arguments is masked to its end", async (t) => {
  for (const words of [
    ['env', 'PGPASSWORD=hun&ter2'],
    ['java', '-Dspring.datasource.password=hun;ter2'],
    ['node', '--db-password', 'hun ter2'],
    ['node', 'postgres://app:$unter2@localhost/shop'],
    ['env', 'PGPASSWORD=hun ter2'],
    ['env', 'MYSQL_PWD=hun&ter2'],
    ['env', 'DB_PASS=hunter2'],
    ...['PGPASS', 'DB_PW', 'SECRET_KEY', 'SECRET_KEY_BASE', 'AWS_SECRET_ACCESS_KEY'].flatMap(
      (name) => [
        ['env', `${name}=hun ter2`],
        ['sh', '-c', `${name}=hunter2 app`],
      ],
    ),
    ['app', '--dbpass', 'hunter2'],
    ['env', 'DATABASE_URL=postgres://a:$unter2@localhost/shop'],
    ['env', 'REDIS_URL=redis://:hun ter2@localhost'],
    ['app', '--db-pass', 'hunter2'],
    ['app', '--password=hun ter2'],
    ['app', '--db=postgres://a:hun/ter2@localhost/shop'],
    ['app', 'Host=localhost;User Id=a;Password=hun ter2;Database=shop'],
    ['app', '--db=Host=localhost;Password=hun ter2;Database=shop'],
    ['sh', '-c', 'DB_PASS=hunter2 app --db-pass hunter2'],
  ])
    t.match(repeated(['--', ...words, 'last']), /^(?!.*ter2).*PASSWORD.* last$/, words.join(' '))
})

t.test('words that only resemble a password stay', async (t) => {
  for (const words of [
    ['node', '--no-token', 'app.js'],
    ['app', '--bypass', 'cache'],
    ['app', 'http://localhost:8080/users?mail=a@example.com'],
    ['sh', '-c', 'PGPASSWORD=$PW app'],
  ])
    t.equal(repeated(['--', ...words], []), ['--', ...words].map(shellWord).join(' '))
})
