// The command that repeats a finding of `chaos run`.

import { SECRET_LENGTH_MIN, SECRET_NAME, withoutSecrets } from '@actorlog/chaos/application'
import { shellWord } from '../../library/text/printable.ts'
import type { Io } from '../io.ts'

/** The user's words with these options in the place of its own and its `--step`, and without passwords. */
export function repeatCommand(
  raw: readonly string[],
  options: readonly string[],
  env: Io['env'],
): string {
  const dashes = raw.includes('--') ? raw.indexOf('--') : raw.length
  const given = raw.slice(raw.indexOf('run') + 1, dashes)
  const flagOf = (at: number): string => {
    const word = given[at] ?? ''
    if (word.startsWith('--')) return word.replace(/=.*/s, '')
    return given[at - 1] === '--quick' || given[at - 1] === '--plan' ? '' : (given[at - 1] ?? '')
  }
  const own = given.flatMap((word, at) => {
    const flag = flagOf(at)
    if (flag === '--step' || flag === '--plan' || (flag.startsWith('--') && options.includes(flag)))
      return []
    if (flag === '--sasl') return word.replace(/:.*/s, ':PASSWORD')
    if (flag === '--header' && SECRET_NAME.test(word.replace(/:.*/s, '')))
      return word.replace(/:.*/s, ': PASSWORD')
    return flag === '--stored' || flag === '--total' ? withVariables(word, env) : word
  })
  const words = [...options, ...own, ...raw.slice(dashes)]
  return `actorlog chaos run ${words.map(withoutSecrets).map(shellWord).join(' ')}`
}

/** The user's shell may have filled in a secret, which the shell of the command can do as well. */
function withVariables(command: string, env: Io['env']): string {
  return Object.entries(env)
    .flatMap(([name, value = '']) => {
      const isSecret = SECRET_NAME.test(name) || withoutSecrets(value) !== value
      return isSecret && value.length >= SECRET_LENGTH_MIN ? { name, value } : []
    })
    .sort((a, b) => b.value.length - a.value.length)
    .reduce(
      (text, { name, value }) =>
        text.replaceAll(`'${value}'`, `"\${${name}}"`).replaceAll(value, `\${${name}}`),
      command,
    )
}
