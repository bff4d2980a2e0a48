// Suggested commands use npx only where it finds the installed package.

import { join, parse } from 'node:path'
import t from 'tap'
import { ownCommand } from './own-command.ts'

t.test('npx is suggested only inside a project that has the package', async (t) => {
  const project = t.testdir({ node_modules: { actorlog: {} }, src: {} })
  t.equal(ownCommand(join(project, 'src')), 'npx actorlog')
  t.equal(ownCommand(join(parse(project).root, 'no-such-folder')), 'actorlog')
})
