// Which commands count as reading the database that has a proxy.

import { compileScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { unrelatedServices, withReaders } from './proxied-commands.ts'

function isRelated(stored: string, port: number): boolean {
  const plan = compileScenario({ services: [{ env: 'DB' }], expect: [{ to: { stored } }] })
  const variables = {
    DB: `jdbc:mysql://db:${port}/shop`,
    URL: 'postgres://db:6000/shop',
    N: '6000',
  }
  return unrelatedServices(withReaders(plan, variables)).length === 0
}

t.test('a command may name the port in any way that its client takes', async (t) => {
  const commands = {
    'mysql -h127.0.0.1 -P3307 shop': 3307,
    'mysql -P 3307': 3307,
    'mariadb --port=3307': 3307,
    'mysql -uroot -p1234 shop': 3306,
    'psql -p5433 shop': 5433,
    'psql shop': 5432,
    'psql "$URL"': 6000,
    'psql -p $N': 6000,
    'psql postgres://db/shop': 5432,
    'redis-cli hkeys invoices': 6379,
  }
  for (const [command, port] of Object.entries(commands))
    t.strictSame([isRelated(command, port), isRelated(command, 7000)], [true, false], command)
  t.notOk(isRelated('mysql -P3307', 3306))
  t.ok(isRelated('psql "$DB"', 7000))
  t.ok(isRelated('select id from orders', 7000))
})
