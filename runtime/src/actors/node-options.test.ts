// The preloads that workers get on request.
import t from 'tap'
import { inheritedOptions } from './node-options.ts'

t.test('preloads come from the command line and from NODE_OPTIONS, without tsx', async (t) => {
  t.intercept(process, 'execArgv', { value: ['--import', 'tsx', '-r', 'a', '--import=./b.mjs'] })
  t.intercept(process, 'env', { value: { NODE_OPTIONS: '--no-warnings --require "/c d/\\"e.js"' } })
  t.same(inheritedOptions(false).execArgv, ['--no-warnings'])
  t.same(inheritedOptions(true).execArgv, [
    '--no-warnings',
    '--require=/c d/"e.js',
    '--require=a',
    '--import=./b.mjs',
  ])
})
