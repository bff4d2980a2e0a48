// The corners of reading statements. test/compatibility/databases has real servers and drivers.
import t from 'tap'
import { statementError } from '../../steps/list/statement-error.ts'
import { Statements } from './statements.ts'

const bytes = (text: string) => Buffer.from(text, 'latin1')
const message = (type: string, body: string) =>
  `${type}\0\0\0${String.fromCharCode(4 + body.length)}${body}`
const STARTUP = message('', '\0\x03\0\0user\0app\0\0')
const TLS_REQUEST = message('', '\x04\xd2\x16\x2f')
const INSERT = message('Q', 'insert into t values (1)\0')

function after(...calls: string[]) {
  const statements = new Statements()
  for (const call of calls) statements.call(bytes(call))
  return statements
}

t.test('a prepared statement is known wherever the reads have divided it', async (t) => {
  const prepared = message('P', 's\0update t set n = 1\0\0\0') + message('B', '\0s\0\0\0\0\0\0\0')
  const sync = message('S', '')
  for (let at = 1; at < prepared.length; at++) {
    const statements = after(STARTUP, prepared.slice(0, at), prepared.slice(at))
    t.same(
      statements.call(bytes(message('E', '\0\0\0\0\0') + sync)),
      bytes(message('E', 'actorlog_refused\0\0\0\0\0') + sync),
    )
  }
})

t.test('a commit never fails, nor does a statement whose first part has passed', async (t) => {
  t.equal(after(STARTUP).call(bytes(message('Q', 'commit\0'))), undefined)
  t.equal(after(STARTUP, INSERT.slice(0, 9)).call(bytes(INSERT.slice(9))), undefined)
})

t.test('TLS hides the statements, unless the server has declined it', async (t) => {
  t.ok(after(TLS_REQUEST, '\x16\x03\x01\x02\0\x01\0\x01').isOpaque)
  t.ok(after('\x20\0\0\x01\0\x0a'.padEnd(36, '\0')).isOpaque)
  t.ok(after(TLS_REQUEST, STARTUP).call(bytes(INSERT)))
})

t.test('another protocol has no statements', async (t) => {
  const statements = after('GET / HTTP/1.1\r\n\r\n')
  t.same([statements.call(bytes(INSERT)), statements.isOpaque], [undefined, false])
})

t.test('a transaction of MongoDB is left alone, and is named as a gap', async (t) => {
  const command = (name: string, rest = '') => {
    const all = bytes(`${'\0'.repeat(25)}\x10${name}\0\x01\0\0\0${rest}\0`)
    all.writeInt32LE(all.length)
    all.writeInt32LE(2013, 12)
    return all
  }
  const statements = after(command('hello').toString('latin1'))
  t.ok(statements.call(command('insert')))
  t.same([...statements.skipped], [])
  t.notOk(statements.call(command('insert', '\x08autocommit\0\0')))
  t.same([...statements.skipped], ['transaction'])
  const subject = { skippedStatements: ['within the transactions of DB'] } as never
  const gap = { gap: 'errors of statements within the transactions of DB' }
  t.match(
    [statementError.needs[1]?.(subject), statementError.gaps?.(subject, { subjects: [] })[1]],
    [gap, gap],
  )
})

t.test('MySQL gets each execution that changes the types of its parameters', async (t) => {
  const packet = (sequence: number, body: string) =>
    bytes(`${String.fromCharCode(body.length, 0, 0, sequence)}${body}`)
  const statements = new Statements()
  statements.call(packet(1, '\0\x02'.padEnd(34, '\0')))
  statements.call(packet(0, '\x16insert into t values (?)'))
  statements.response(packet(1, '\0\x01\0\0\0\0\0\x01\0\0\0\0'))
  const mayFail = (parameters: string) =>
    statements.call(packet(0, `\x17\x01\0\0\0\0\x01\0\0\0${parameters}`)) !== undefined
  const [isNull, tiny, untyped] = ['\x01\x01\x06\0', '\0\x01\x01\0*', '\0\0*']
  t.same([isNull, tiny, tiny, untyped].map(mayFail), [false, false, true, true])
})

t.test(
  'a statement fails or is known as skipped, and the test of a connection is neither',
  async (t) => {
    const fateOf = (sql: string) => {
      const statements = after(STARTUP)
      return statements.call(bytes(message('Q', `${sql}\0`)))
        ? 'fails'
        : [...statements.skipped].join()
    }
    const queries = [
      'COPY t FROM STDIN',
      'execute p(1)',
      'select 1 from t',
      'begin; delete from t',
      'SELECT 1;',
    ]
    t.same(queries.map(fateOf), ['fails', 'fails', 'fails', 'script', ''])
    t.same([...after(STARTUP, INSERT.slice(0, 9), INSERT.slice(9)).skipped], ['split'])
  },
)
