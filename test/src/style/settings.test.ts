// A setting does what it says, or says that it does nothing.
import { BROKER_KEYS, OWN_DEFAULTS, TOPIC_KEYS, whyWithoutEffect } from '@actorlog/config'
import t from 'tap'
import { codeOf, workspaces } from './repository.ts'

t.test('every broker setting is read by somebody, or known to have no effect', async (t) => {
  const code = workspaces()
    .filter(({ folder }) => !['packages/config', 'test', 'bench'].includes(folder))
    .flatMap(codeOf)
    .filter(({ path }) => !/\.test\.ts$|\/testing\//.test(path))
    // Client properties share some names with the settings of brokers.
    .filter(({ path }) => !/cli\/src\/connection\/|kafka-scripts\/console-producer/.test(path))
    // These turn variables into settings and flags, and give no broker anything to do.
    .filter(({ path }) => !/cli\/src\/start\/(image\/|gathered-settings)/.test(path))
    // The engine reads a container's settings only to place its listeners, to refuse, or to warn.
    .filter(({ path }) => !path.startsWith('packages/container-stand-in/'))
  // The default and the limits of a group's setting are read with its field of GroupConfig.
  const fieldOf = (name: string) =>
    /^group\.(consumer|share|streams)\./.test(name)
      ? name
          .replace(/^group\.(\w+)\.(min\.|max\.)?/, '$1.')
          .replace('streams.standby', 'streams.num.standby')
          .replace(/\.(\w)/g, (_, letter) => letter.toUpperCase())
      : `'${name}'`
  const isRead = (name: string) =>
    code.some(({ text }) => text.includes(`'${name}'`) || text.includes(fieldOf(name)))
  const ofTopics = new Set([...TOPIC_KEYS].flatMap((key) => key.synonyms.map(({ name }) => name)))
  const names = [...BROKER_KEYS].map(({ name }) => name).filter((name) => !ofTopics.has(name))
  const idle = names.filter((name) => !isRead(name))
  const known = names.filter((name) => whyWithoutEffect(name) !== undefined)
  t.same(idle, known, 'packages/config/src/without-effect.ts')
})

t.test('a default of our own is the one that DescribeConfigs reports', async (t) => {
  const names = workspaces()
    .flatMap(codeOf)
    .filter(({ path }) => !path.endsWith('.test.ts'))
    .flatMap(({ text }) => Array.from(text.matchAll(/settings\.given\('([^']+)'/g), (it) => it[1]))
  // Segments wait for the default of this one; only the files of a deleted topic do not.
  t.same(
    names.filter((name = '') => !(name in OWN_DEFAULTS)),
    ['log.segment.delete.delay.ms'],
    'packages/config/src/values-in-use.ts',
  )
})
