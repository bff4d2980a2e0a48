// A setting that is secret in a suggested command is secret in the command that repeats a run, and the reverse.

import t from 'tap'
import { command, withGlobals } from '../globals.ts'
import { connectionWords } from '../output/suggestion.ts'
import { repeatCommand } from './chaos-repeat.ts'

t.test('both hide the same settings', async (t) => {
  for (const name of [
    'db.pwd',
    'apikey',
    'sasl.jaas.config',
    'basic.auth.user.info',
    'ssl.keystore.key',
    'acks',
  ]) {
    const word = `${name}=hunter2`
    const lines = [
      repeatCommand(['chaos', 'run', '--', 'app', word], [], {}),
      connectionWords({
        command: () => withGlobals(command('topics', '')).parse(['-X', word], { from: 'user' }),
      }).join(' '),
    ]
    for (const line of lines) t.equal(line.includes('hunter2'), name === 'acks', line)
  }
})
