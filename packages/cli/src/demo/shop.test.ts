// `actorlog demo` as a process: its orders are billed.

import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'

t.setTimeout(120_000)

t.test('the demo takes orders and bills them', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  home.start('demo', '--port', 'auto', '--console-port', 'auto', '--no-open')
  t.equal((await home.run('wait', 'ready', '--name', 'demo', '--timeout', '90s')).code, 0)
  const first = ['--name', 'demo', '-n', '1']
  t.match(await home.run('consume', 'orders', ...first), { code: 0, stdout: /"key": ?"cart-\d+"/ })
  t.match(await home.run('consume', 'payments', ...first), { code: 0, stdout: /\S/ })
  t.equal((await home.run('stop', '--name', 'demo')).code, 0)
})
