// Which tables a run checks, which it asks to have excused, and what it finds in them. Triggers and timers give the
// model's database what its service lacks.
import t from 'tap'
import { afterInsert, type Extras, run } from './fixtures/table-run.ts'
import { runShape } from './run-shape.ts'
import { shapeOfText } from './shape.ts'

t.setTimeout(600_000)

const atRepeat = (body: string) =>
  `create trigger again before insert on payments when new.order_id in (select order_id from payments) begin ${body}; end`
const whenPaid = (body: string) =>
  `create trigger paid after update on payments when old.status <> 'PAID' begin ${body}; end`
const OWN_ROW = 'where order_id = new.order_id'

t.test(
  'tables that cannot be checked stop the run at its plan, with all options in one line',
  async (t) => {
    const schema = [
      'create table "last seen" (note text)',
      afterInsert('payments', `insert into "last seen" select 'x' where new.amount % 3 = 0`),
    ]
    const first = await run('tables=cache', { schema })
    t.match(first, { verdict: 'inconclusive', hadFaults: false })
    t.same(first.ignoreTables, ['last seen', 'others'])
    t.match(first.inconclusive.at(-1), /add: --ignore-table 'last seen,others'$/)
    t.equal(first.text.match(/^(not checked: )?table others\b/gm)?.length, 1)
    t.equal(first.unfollowed.length, 2)
    const second = await run('tables=cache', { schema, ignore: first.ignoreTables ?? [] })
    t.same([second.verdict, second.unfollowed, second.tables], ['passed', [], ['payments']])
  },
)

t.test('a name that fits nothing yet gets a warning, and excuses a later table', async (t) => {
  const { verdict, text } = await run('tables=plain', {
    ignore: ['later'],
    at: { "create table later as select 'x' as note": 11_000 },
  })
  t.equal(verdict, 'passed')
  t.match(text, /^warning: --ignore-table 'later' names no table or column so far; .* payments$/m)
})

t.test('no name turns a check off, and a finding says how to', async (t) => {
  const counter = await run('tables=counter side=log_metrics column=deliveries bug=repeats')
  t.match(counter.violations, [{ table: 'log_metrics', ignoreTables: ['log_metrics.deliveries'] }])
  const log = await run('tables=log side=delivery_log')
  t.match(log.violations, [{ check: 'output-duplicated', ignoreTables: ['delivery_log'] }])
  t.match(log.text, /^ {2}if that is meant, ignore this table: add --ignore-table 'delivery_log'$/m)
  t.same(
    log.trials.filter(({ state }) => state === 'open'),
    [],
    'the other table has had all faults',
  )
  const loose = await run('tables=log side=delivery_log', { ignore: ['delivery_log:count'] })
  t.same([loose.verdict, loose.tables], ['passed', ['delivery_log', 'payments']])
})

t.test('the tables of a slow consumer, a batch and a worker are awaited', async (t) => {
  const step = 'crash-during-work'
  for (const shape of ['workMs=1500', 'flushMs=10000'])
    t.match(await run(`tables=plain ${shape}`, { step }), {
      verdict: 'passed',
      tables: ['payments'],
    })
  for (const deletes of [false, true]) {
    const shape = `tables=inbox workMs=330 deletes=${deletes}`
    const sound = await run(shape, { step })
    t.same([sound.verdict, sound.tables], ['passed', ['others', 'payments']])
    const { violations } = await run(`${shape} bug=job-first`, { step })
    t.match(violations[0], { check: 'output-missing', table: 'payments', cause: 'done-first' })
  }
})

t.test('a batch that waits for more input gets it', async (t) => {
  const { verdict, tables } = await run('tables=plain', {
    ignore: ['payments'],
    schema: [
      'create table batches (ref text)',
      afterInsert(
        'payments',
        'insert into batches select order_id from payments where order_id not in batches',
        '(select count(*) from payments) >= 50',
      ),
    ],
  })
  t.same([verdict, tables], ['passed', ['batches']])
})

t.test('a column must end as it does without faults', async (t) => {
  const step = 'crash-after-call'
  const { violations, outcome } = await run('tables=status bug=skips-unfinished', { step })
  t.match(violations, [
    { check: 'column-differs', count: outcome.lost, ignoreTables: ['payments.status'] },
  ])
  const schema = [
    'create table charges (order_id text, attempts integer, paid_at timestamp)',
    afterInsert('payments', 'insert into charges values (new.order_id, 0, null)'),
    `create trigger paid after update of status on payments begin
      update charges set attempts = attempts + 1, paid_at = '2030-01-01 00:00:00' where order_id = new.order_id; end`,
  ]
  const counted = await run('tables=status', { schema })
  t.same([counted.verdict, counted.ignoreTables], ['inconclusive', ['charges.attempts']])
  const ignore = ['charges.attempts', 'payments.status']
  t.match(await run('tables=status', { schema, ignore }), { verdict: 'passed' })
  const unpaid = await run('tables=status bug=skips-unfinished', { step, schema, ignore })
  t.match(unpaid.violations, [{ summary: /^charges.paid_at ended at NULL for/ }])
})

t.test('a time or a flag that a repeat sets is no violation, and no pass', async (t) => {
  const schema = [
    `create table notes (order_id text, cancelled_at timestamp, ms integer, flag text default 'false',
      bit boolean default 0, doc text default '{"kind":"note"}')`,
    afterInsert('payments', 'insert into notes (order_id) values (new.order_id)'),
    atRepeat(`update notes set cancelled_at = '2030-01-01 00:00:00', ms = 1800000000000, flag = 'true', bit = 1,
      doc = json_set(doc, '$.error', 'repeated') ${OWN_ROW}`),
  ]
  const ignore = ['cancelled_at', 'ms', 'flag', 'bit', 'doc.error'].map((it) => `notes.${it}`)
  const first = await run('tables=plain', { schema })
  t.same([first.verdict, first.ignoreTables], ['inconclusive', ignore])
  t.match(await run('tables=plain', { schema, ignore }), {
    verdict: 'passed',
    text: /doc.kind ends at "note"/,
  })
})

t.test('ordinary columns pass without an option or a caveat', async (t) => {
  const time = "datetime(1800000000 + (select count(*) from payments), 'unixepoch')"
  const schema = [
    `create table notes (n integer primary key, order_id text, uuid text, price text, created_at timestamp,
      updated_at timestamp, sent boolean default 0, doc text, shop integer references shops)`,
    afterInsert(
      'payments',
      `insert into notes values (null, new.order_id, printf('%08x-7e1f', new.rowid * 7919), new.amount || '.00',
        ${time}, ${time}, 0, json_object('amount', new.amount, 'at', ${time}), new.amount % 9)`,
    ),
    atRepeat(`update notes set updated_at = ${time} ${OWN_ROW}`),
  ]
  for (const ms of [2_000, 20_000]) {
    const result = await run('tables=plain', {
      schema,
      step: 'crash-after-call',
      every: { 'update notes set sent = 1': ms },
    })
    t.same([result.verdict, result.inconclusive, result.unfollowed], ['passed', [], []])
  }
})

t.test('a time that JSON has as a list may go on', async (t) => {
  const time = 'json_array(2030, 1, 1, 14, 3, new.rowid / 24, new.rowid * 7919)'
  const result = await run('tables=plain', {
    schema: [
      'create table events (order_id text, doc text)',
      afterInsert(
        'payments',
        `insert into events values (new.order_id, json_object('at', ${time}))`,
      ),
    ],
  })
  t.same([result.verdict, result.unfollowed], ['passed', []])
})

t.test('a table of sums may get a new row, with its time, only under faults', async (t) => {
  const result = await run('tables=plain', {
    schema: [
      'create table sums (shop integer primary key, total integer, created_at timestamp)',
      "insert into sums values (0, 0, '2030-01-01 00:00:00')",
      afterInsert(
        'payments',
        `insert into sums values (new.rowid / 48, new.amount, '2030-01-02 00:00:00')
        on conflict do update set total = total + new.amount`,
      ),
    ],
  })
  t.same([result.verdict, result.tables], ['passed', ['payments', 'sums']])
})

t.test('a placeholder and a field of JSON must be finished too', async (t) => {
  const extras: Extras = {
    step: 'crash-after-call',
    ignore: ['payments.status'],
    schema: [
      'create table labels (order_id text, receipt text, code text, doc text)',
      afterInsert(
        'payments',
        `insert into labels values (new.order_id, 'pending', 'R0', json_object('state', 'OPEN', 'ref', 'r' || new.rowid))`,
      ),
      whenPaid(`update labels set receipt = 'receipt ' || rowid, code = 'R' || rowid,
        doc = json_set(doc, '$.state', 'DONE') ${OWN_ROW}`),
    ],
  }
  t.match(await run('tables=status', extras), { verdict: 'passed', unfollowed: [] })
  const { violations, outcome } = await run('tables=status bug=skips-unfinished', extras)
  t.same(
    violations.map(({ ignoreTables, count }) => [ignoreTables, count]),
    ['receipt', 'code', 'doc.state'].map((it) => [[`labels.${it}`], outcome.lost]),
  )
})

t.test('unfinished rows are named beside the loss that they explain', async (t) => {
  const { findings } = await run('tables=status bug=skips-unfinished', {
    step: 'crash-after-call',
    schema: [
      'create table invoices (order_id text)',
      whenPaid('insert into invoices values (new.order_id)'),
    ],
  })
  t.same(
    findings.map(({ check, severity }) => `${severity} ${check}`),
    ['violation output-missing', 'violation column-differs'],
  )
})

t.test('rows that are doubled without any fault do not become the norm', async (t) => {
  const invoicesOf = (second: string) =>
    run('tables=plain', {
      schema: [
        'create table invoices (n integer primary key, order_id text, kind text)',
        afterInsert(
          'payments',
          `insert into invoices values (null, new.order_id, 'net'), (null, new.order_id, '${second}')`,
        ),
      ],
    })
  t.match(await invoicesOf('net'), {
    ...{ verdict: 'inconclusive', hadFaults: false, ignoreTables: ['invoices:count'] },
    text: /invoices .* has the same row more than once for \d+ inputs without any fault/,
  })
  t.match(await invoicesOf('tax'), { verdict: 'passed', text: /2 rows for each input/ })
})

t.test('without a proxy, a placeholder that was never seen does not pass in silence', async (t) => {
  const runWith = (...more: string[]) =>
    run('tables=plain', {
      hasProxy: false,
      schema: [
        'create table labels (order_id text, code text)',
        afterInsert('payments', "insert into labels values (new.order_id, 'R' || new.rowid)"),
        ...more,
      ],
    })
  t.match(await runWith(), { text: /^not checked: a stuck placeholder in labels.code.*^PASSED /ms })
  t.match(await runWith(atRepeat(`update labels set code = 'R0' ${OWN_ROW}`)), {
    verdict: 'inconclusive',
    text: /labels.code is "R0" .* in hand at a crash .* calls could not be held without a proxy/,
  })
})

t.test('a new row of sums may have a new name, but no balance that stays held', async (t) => {
  const runWith = (held: number, ...more: string[]) =>
    run('tables=plain', {
      schema: [
        'create table sums (shop integer primary key, total integer, name text, held integer)',
        "insert into sums values (0, 0, 'north', 0)",
        afterInsert(
          'payments',
          `insert into sums values (new.rowid / 48, new.amount, 'south', ${held})
          on conflict do update set total = total + new.amount`,
        ),
        ...more,
      ],
    })
  t.match(await runWith(0), {
    text: /^not checked: wrong values in sums.name, .*^PASSED .*; not checked: 1 output\b/ms,
  })
  t.same((await runWith(5)).ignoreTables, ['sums.held'])
  const old = await runWith(0, atRepeat("update sums set name = 'west', held = 5 where shop = 0"))
  t.same([old.verdict, old.ignoreTables], ['inconclusive', ['sums.name', 'sums.held']])
})

t.test(
  'a date tells two rows apart, and a unique key or the time of writing does not',
  async (t) => {
    const columns = {
      cuids: ['text unique', "'ckx' || new.rowid", "'cky' || new.rowid"],
      instalments: ['date', "'2030-01-01'", "'2030-02-01'"],
      stamped: ['timestamp', "'2030-01-01 00:00:00'", "'2030-01-01 00:00:01'"],
      uuids: [
        'text unique',
        ...[1, 2].map((n) => `printf('%08x-000${n}-4000-8000-%012x', new.rowid, 7)`),
      ],
    }
    const schema = Object.entries(columns).flatMap(([name, [type, first, second]]) => [
      `create table ${name} (order_id text, detail ${type})`,
      afterInsert(
        'payments',
        `insert into ${name} values (new.order_id, ${first}), (new.order_id, ${second})`,
      ),
    ])
    t.same((await run('tables=plain', { schema })).ignoreTables, [
      'cuids:count',
      'stamped:count',
      'uuids:count',
    ])
  },
)

t.test('a reference tells two rows apart only if it is to an old row', async (t) => {
  const linking = (table: string, parent: string) => [
    `create table ${parent} (id integer primary key)`,
    `create table ${table} (order_id text, other integer references ${parent.toUpperCase()})`,
    afterInsert(
      'payments',
      `insert into ${table} values (new.order_id, 2 * new.rowid), (new.order_id, 2 * new.rowid - 1)`,
    ),
  ]
  const schema = [
    ...linking('booked', 'seats'),
    'insert into seats with recursive n(id) as (select 1 union select id + 1 from n limit 999) select id from n',
    ...linking('filed', 'docs'),
    afterInsert('payments', 'insert into docs values (null), (null)'),
  ]
  for (const ignore of [[], ['docs']]) {
    const { ignoreTables } = await run('tables=plain', { schema, ignore })
    t.same(
      ignoreTables?.filter((it) => it !== 'docs'),
      ['filed:count'],
    )
  }
})

t.test('a copy of a field must stay a copy', async (t) => {
  const { violations } = await run('tables=plain', {
    schema: [
      'create table notes (order_id text, total text)',
      afterInsert('payments', 'insert into notes values (new.order_id, new.amount)'),
      atRepeat(`update notes set total = total + new.amount ${OWN_ROW}`),
    ],
  })
  t.match(violations, [{ check: 'column-differs', ignoreTables: ['notes.total'] }])
  t.match(violations[0]?.summary, /ended at "\d+" or "\d+" or other values for 3 inputs/)
})

t.test('one rare result beside a crash is no violation, and no pass', async (t) => {
  const values = [
    "'gold', 'plain'",
    "null, 'none'",
    'new.amount - 1, new.amount',
    "'waived', 'R' || new.rowid",
  ]
  const result = await run('tables=plain', {
    step: 'crash-after-call',
    schema: [
      'create table notes (order_id text, tier text, coupon text, price text, receipt text)',
      afterInsert(
        'payments',
        `insert into notes values (new.order_id, ${values.map((it) => `iif(new.rowid = 47, ${it})`)})`,
      ),
    ],
  })
  t.equal(result.verdict, 'inconclusive')
  t.same(result.ignoreTables, ['notes.tier', 'notes.coupon', 'notes.price', 'notes.receipt'])
})

t.test('each column of a table without ids is checked, or named', async (t) => {
  const extras: Extras = {
    step: 'crash-after-call',
    ignore: ['payments.status'],
    schema: [
      'create table bills (n integer primary key, cents integer, city text, state text)',
      'create table shop (orders integer, held integer)',
      'insert into shop values (0, 0)',
      'create table locks (order_id text)',
      afterInsert(
        'payments',
        `insert into bills values (new.rowid, new.rowid * new.rowid + 3, 'city ' || (new.rowid % 7), 'OPEN');
        update shop set orders = orders + 1, held = held + 5; insert into locks values (new.order_id)`,
      ),
      whenPaid(`update bills set state = 'PAID' where n = new.rowid; update shop set held = held - 5;
        delete from locks ${OWN_ROW}`),
    ],
  }
  t.match(await run('tables=status', extras), {
    text: /^not checked: doubled amounts in bills.cents.*^not checked: wrong values in bills.city.*^PASSED /ms,
  })
  const stuck = await run('tables=status bug=skips-unfinished', extras)
  t.same(
    [stuck.verdict, stuck.ignoreTables],
    ['inconclusive', ['locks', 'bills.state', 'shop.held']],
  )
  t.match(stuck.text, /locks .* is emptied without faults, and has kept the rows of 1 input/)
})

t.test('a column with two end values, or a computed one, must be finished too', async (t) => {
  const step = 'crash-after-call'
  const schema = [
    'create table charges (order_id text, state text, cents integer default 0)',
    afterInsert('payments', "insert into charges (order_id, state) values (new.order_id, 'OPEN')"),
    `create trigger paid after update of status on payments begin update charges
      set state = iif(rowid % 2, 'PAID', 'DECLINED'), cents = 1 + rowid * rowid where order_id = new.order_id; end`,
  ]
  const ignore = ['payments.status']
  const sound = await run('tables=status', { step, schema, ignore })
  t.match(sound, { verdict: 'passed', text: /state ends at "DECLINED" or "PAID"/ })
  const shape = 'tables=status bug=skips-unfinished'
  const { violations, outcome } = await run(shape, { step, schema, ignore })
  t.match(
    violations.find((it) => it.ignoreTables?.includes('charges.cents')),
    { cause: 'unfinished', count: outcome.lost, summary: /ended at "0"/ },
  )
  const stuck = await run(shape, { step, schema, ignore: [...ignore, 'charges.cents'] })
  t.match(stuck.violations, [{ ignoreTables: ['charges.state'] }])
})

t.test('a column that has another value for good is no violation, and no pass', async (t) => {
  const result = await run('tables=plain', {
    schema: [
      "create table settings as select 'first' as instance",
      'alter table payments add instance text',
      afterInsert(
        'payments',
        'update payments set instance = (select instance from settings) where order_id = new.order_id',
      ),
      afterInsert(
        'payments',
        "update settings set instance = 'second'",
        '(select count(*) from payments) > 60',
      ),
    ],
    ignore: ['settings'],
  })
  t.same([result.verdict, result.ignoreTables], ['inconclusive', ['payments.instance']])
})

t.test('a value that no fault has caused is no violation', async (t) => {
  const n = '(select count(*) from payments)'
  const later = (when: string, odd: string, usual: string) =>
    `iif(${n} > 40 and ${when}, ${odd}, ${usual})`
  const values = {
    minute: `'13:0' || (${n} / 40)`,
    host: later(`${n} % 2`, "'beta'", "'alpha'"),
    tier: later(`${n} % 7 = 0`, "'gold'", "'plain'"),
    coupon: later('new.amount % 5 = 0', 'null', "'none'"),
    tries: `'{"tries":1}'`,
  }
  const names = Object.keys(values)
  const schema = [
    `create table notes (order_id text, ${names.map((it) => `${it} text`)})`,
    afterInsert('payments', `insert into notes values (new.order_id, ${Object.values(values)})`),
    `create trigger again before insert on payments begin
      update notes set tries = '{"tries":2}' where order_id = new.order_id; end`,
  ]
  for (const step of ['redelivery', 'crash-after-call'] as const) {
    const { violations, ignoreTables } = await run('tables=plain', { schema, step })
    t.same(
      violations.map(({ summary }) => summary),
      [],
    )
    t.same(
      ignoreTables,
      names.map((it) => (it === 'tries' ? 'notes.tries.tries' : `notes.${it}`)),
    )
  }
})

t.test('an unfinished row is blamed on the program that updates it', async (t) => {
  const [shape, step] = [
    'tables=status layout=chain insertsFirst=true',
    'crash-after-call',
  ] as const
  t.equal((await run(shape, { step })).verdict, 'passed')
  const { violations, outcome } = await run(`${shape} bug=skips-unfinished`, { step })
  t.same(
    violations.map(({ check, application, count }) => [check, application, count]),
    [['column-differs', 'back', outcome.lost]],
  )
})

t.test('a sum that stays the same must do so under faults', async (t) => {
  const step = 'crash-after-call'
  t.match(await run('tables=transfer', { step }), {
    verdict: 'passed',
    text: /^not checked: wholly lost or doubled inputs in table payments.*^PASSED /ms,
  })
  const broken = await run('tables=transfer bug=half-transfer', { step })
  t.match(broken.violations, [{ cause: 'not-atomic', summary: /^the sum of payments.balance is/ }])
  const alone = await run('tables=transfer', { step, ignore: ['others'] })
  t.match(alone, { verdict: 'inconclusive', hadFaults: true }, 'it shows no doubled transfer')
  t.same(alone.ignoreTables, ['payments:count'])
  t.match(await run('tables=transfer', { step, ignore: ['others', 'payments:count'] }), {
    verdict: 'passed',
    text: /^not checked: wholly lost or doubled inputs in table payments.*^PASSED /ms,
  })
})

t.test('a consumer without a group has given up what its next process starts behind', async (t) => {
  const causesOf = async (shape: string, extras: Extras = {}) => {
    const { verdict, violations } = await run(`hasGroup=false offsets=stored ${shape}`, {
      step: 'crash-during-work',
      ...extras,
    })
    return [verdict, ...new Set(violations.map(({ cause }) => cause))]
  }
  const skips = 'tables=transfer bug=starts-at-end'
  t.same(await causesOf(skips), ['violated', 'latest'])
  t.same(await causesOf(skips, { ignore: ['others'] }), ['violated', 'latest'])
  t.same(await causesOf('output=total bug=starts-at-end'), ['violated', 'never-fetched'])
  t.same(await causesOf('output=total bug=marks-first', { step: 'crash-after-call' }), [
    'violated',
    'done-first',
  ])
  for (const sound of ['tables=transfer', 'output=total']) t.same(await causesOf(sound), ['passed'])
})

t.test('an emptied table whose rows reach nothing needs one', async (t) => {
  const result = await run('tables=plain', {
    schema: [
      'create table mails (ref text)',
      afterInsert('payments', 'insert into mails values (new.order_id)'),
    ],
    every: { 'delete from mails': 5_000 },
  })
  t.same([result.verdict, result.ignoreTables], ['inconclusive', ['mails']])
})

t.test('a table that a timer or a start changes needs no excuse', async (t) => {
  const { verdict, tables } = await run('tables=plain', {
    schema: [
      'create table beats as select 0 as count',
      'create table leases as select 0 as until',
      'create table migrations (name text)',
    ],
    every: {
      'update beats set count = count + 1': 1_000,
      'update leases set until = $now': 5_000,
    },
    at: { "insert into migrations values ('first')": 100 },
  })
  t.same([verdict, tables], ['passed', ['payments']])
})

t.test('a timer excuses only the rows that it updates', async (t) => {
  const result = await run('tables=plain', {
    schema: [
      "create table stats as select 'uptime' as name, 0 as value union all select 'orders', 0",
      'create table pulses (note text)',
      afterInsert('payments', "update stats set value = value + 1 where name = 'orders'"),
    ],
    every: {
      "update stats set value = value + 1 where name = 'uptime'": 1_000,
      "insert into pulses values ('alive')": 700,
    },
  })
  t.same([result.verdict, result.ignoreTables], ['inconclusive', ['pulses', 'stats']])
})

t.test('neither a timer nor a restart explains a later change of another kind', async (t) => {
  const late = '(select count(*) from payments) = 60'
  const result = await run('tables=plain', {
    schema: [
      "create table stats as select 'uptime' as name, 0 as value union all select 'errors', 0",
      'create table settings (state text)',
      afterInsert('payments', "update stats set value = 50 where name = 'errors'", late),
      afterInsert('payments', "update settings set state = 'broken'", late),
    ],
    every: { "update stats set value = value + 1 where name = 'uptime'": 1_000 },
    at: { "insert into settings values ('fine')": 100 },
  })
  t.match(result, { verdict: 'inconclusive', hadFaults: true })
  t.same(result.ignoreTables, ['settings', 'stats'])
})

t.test('a check that fits does not cover the other numbers of its table', async (t) => {
  const price = 'new.amount * new.amount % 97'
  const schema = [
    'create table shop (day integer primary key, orders integer, revenue integer)',
    'create table invoices (order_id text, cents integer)',
    afterInsert(
      'payments',
      `insert into shop values (7, 1, ${price}) on conflict do update set orders = orders + 1, revenue = revenue + ${price}`,
    ),
    afterInsert('payments', `insert into invoices values (new.order_id, ${price})`),
  ]
  const first = await run('tables=plain', { schema })
  t.same([first.verdict, first.ignoreTables], ['inconclusive', ['shop.revenue']])
  t.match(await run('tables=plain', { schema, ignore: ['shop.revenue'] }), {
    verdict: 'passed',
    text: /^not checked: doubled amounts in invoices.cents, .*^PASSED .*; not checked: 1 output\b/ms,
  })
})

t.test('a table that first changes under faults is no pass', async (t) => {
  const schema = [
    'create table failures (note text)',
    afterInsert(
      'payments',
      "insert into failures values ('x')",
      '(select count(*) from payments) = 60',
    ),
  ]
  const result = await run('tables=plain', { schema })
  t.match(result, { verdict: 'inconclusive', hadFaults: true, ignoreTables: ['failures'] })
  t.match(result.text, /^unchanged: the table failures;/m)
  t.match(await run('tables=plain', { schema, ignore: ['failures'] }), { verdict: 'passed' })
})

const INVOICES = ['create table invoices (order_id text)']
const invoicing = (where = 'true') =>
  `insert into invoices select order_id from payments where order_id not in invoices and ${where}`

t.test('a job with a long timer is named, and awaited with the advised interval', async (t) => {
  const withJob = (ms: number, extras: Extras = {}, where?: string) =>
    run('tables=plain', { schema: INVOICES, every: { [invoicing(where)]: ms }, ...extras })
  t.match(
    (await withJob(90_000, { schema: [...INVOICES, "insert into invoices values ('old')"] })).text,
    /\nnot checked: the table invoices, .* --job-interval \d+s\nPASSED {2}step redelivery of [^;]*$/,
  )
  const late = await withJob(20_000)
  const [, advised] = /--job-interval (\d+)s\n.*--ignore-table 'invoices'/.exec(late.text) ?? []
  const jobInterval = 1_000 * Number(advised)
  const sound = await withJob(20_000, { jobInterval })
  t.same([sound.verdict, sound.tables], ['passed', ['invoices', 'payments']])
  t.notMatch(sound.text, /--job-interval/)
  t.match(sound.text, /^not checked: whether a fault has met each call of the slow job/m)
  const lossy = await withJob(20_000, { jobInterval }, 'rowid <> 50')
  t.match(lossy.violations, [{ check: 'output-missing', table: 'invoices', count: 1 }])
})

t.test('a worker that has stopped is the cause of all that is missing', async (t) => {
  const { violations } = await run('tables=plain', {
    step: 'service-outage',
    schema: [
      ...INVOICES,
      'create table shop (orders integer)',
      'insert into shop values (0)',
      afterInsert('invoices', 'update shop set orders = orders + 1'),
    ],
    every: { [invoicing('rowid < 48')]: 3_000 },
  })
  const told = {
    cause: 'stopped',
    remedy: /table payments got later inputs, so its writer has stopped/,
  }
  t.match(violations, [
    { check: 'output-missing', ...told },
    { check: 'total-wrong', ...told },
  ])
})

t.test('a pass names the JSON that has fields without a rule', async (t) => {
  const wide = JSON.stringify(
    Object.fromEntries(Array.from({ length: 65 }, (_, n) => [`k${n}`, 'x'])),
  )
  const schema = [
    'create table notes (order_id text, wide text, rare text)',
    afterInsert(
      'payments',
      `insert into notes values (new.order_id, '${wide}', json_object('k' || new.rowid, 'x'))`,
    ),
  ]
  const { text } = await run('tables=plain', { schema })
  t.match(
    text,
    /^not checked: some fields of notes.wide, .*^not checked: some fields of notes.rare, .*^PASSED .*; not checked: 2 outputs/ms,
  )
  t.match(text, /\(wide.k63, wide.k64\)/)
  const ignore = ['notes.wide.k63', 'notes.wide.k64', 'notes.rare']
  t.match(await run('tables=plain', { schema, ignore }), { verdict: 'passed', unfollowed: [] })
})

t.test('a pass names the JSON that is too long to be read whole', async (t) => {
  const doc = "json_object('text', hex(zeroblob(8000)), 'state', 'DONE')"
  const schema = [
    'create table notes (order_id text, doc text)',
    afterInsert('payments', `insert into notes values (new.order_id, ${doc})`),
  ]
  const { text } = await run('tables=plain', { schema })
  t.match(text, /^not checked: some fields of notes.doc, .*^PASSED .*; not checked: 1 output\b/ms)
  t.match(text, /only the first 16,000 characters of its JSON are read/)
})

t.test('a query that fails costs only its table', async (t) => {
  const extras = {
    schema: [
      'create table copies (ref text)',
      afterInsert('payments', 'insert into copies values (new.order_id)'),
    ],
    at: { 'alter table copies rename to gone': 11_000 },
  }
  const sound = await run('tables=plain', extras)
  t.match(sound, {
    verdict: 'inconclusive',
    text: /^table copies is not checked: its query failed/m,
  })
  t.ok(sound.ignoreTables?.includes('copies'))
  t.match((await run('tables=plain bug=repeats', extras)).violations[0], { table: 'payments' })
})

t.test('a total that lacks inputs for good is wrong, also without any commit', async (t) => {
  const { report } = await runShape(
    shapeOfText('brokers=1 output=total offsets=stored bug=swallows'),
    1,
  )
  t.match(report.findings[0], { check: 'total-wrong', severity: 'violation' })
})
