// Writes the page of the docs that lists all kinds of faults.

import { SURVIVABLE_ERRORS } from '@actorlog/chaos/faults'
import { isApplicationFault } from '@actorlog/chaos-run/runner'
import { catalogue, type KindInfo } from '@actorlog/fault-injector/catalogue'

const introduction = `# Faults

<!-- Generated from the catalogue by \`npm run generate\`. -->

These are the faults that a [scenario file](scenario.md#faults), \`actorlog chaos inject\` and \`cluster.chaos.inject\` can
name. \`actorlog chaos faults\` prints the same list. A fault works on a running cluster and in a simulation, unless its
entry says otherwise.

A fault lasts until it is healed. Healing starts the brokers that it took down, and restarts those that met a disk
error. It also [releases what the fault still holds back](live-faults.md#healing).
The [target](scenario.md#targets) says what the fault acts on.

A parameter that you leave out is drawn at random from the range shown. A name with \`Ms\` takes a duration, such as
\`500ms\`, and \`ms\` is a number of milliseconds. Rates and shares go from 0 to 1.

| Risk | What the fault may do |
| --- | --- |
| safe | It destroys nothing that was acknowledged with \`acks=all\`. |
| lossy | One replica may lose its copy of acknowledged records. |
| corrupt | It may change bytes on a broker's disk. |
| unclean | It may lose records where the configuration allows that. |
| hostile | The other side breaks the protocol, so a client may fail. |
`

/** The page, as Markdown. */
export function faultsPage(): string {
  const kinds = catalogue()
  const families = [...new Set(kinds.map(({ family }) => family))].map((family) => ({
    title: `${family.charAt(0).toUpperCase()}${family.slice(1)} faults`,
    members: kinds.filter((kind) => kind.family === family),
  }))
  const contents = families.map(
    ({ title }) => `[${title}](#${title.toLowerCase().replace(' ', '-')})`,
  )
  const sections = families.flatMap(({ title, members }) => [
    `## ${title}\n`,
    ...members.map(entryOf),
  ])
  return [introduction, `${contents.join(' · ')}\n`, ...sections, errorsSection()].join('\n')
}

function errorsSection(): string {
  const rows = SURVIVABLE_ERRORS.map(({ api, set, outcomes }) => {
    const names = outcomes.flatMap(({ error, how }) =>
      error === undefined ? [] : how === 'real' ? `(${error})` : error,
    )
    return `| ${api} | \`${set}\` | ${names.join(', ')} |\n`
  })
  return `## The errors of each API

These are the values of [\`request-errors\`](chaos-run.md#errors-of-requests). For every API, \`error\` may also be
\`no response\` or \`late response\`. An error in parentheses is never made up, and is only counted.

| \`api\` | \`requests\` | \`error\` |
| --- | --- | --- |
${rows.join('')}`
}

function entryOf(info: KindInfo): string {
  const { kind, summary, aims, budget, params } = info
  const lines = [
    `Target: ${aims}. Risk: ${budget}.`,
    ...Object.entries(params).map(([name, range]) => `\`${name}\` is ${rangeText(range)}.`),
  ]
  return `### ${kind}\n\n${summary}${whereText(info)}\n\n${lines.map((it) => `- ${it}\n`).join('')}`
}

function rangeText(range: KindInfo['params'][string]): string {
  if (range.isOptional) return 'optional'
  if (range.type === 'flag') return 'true or false'
  if (range.type === 'number') return `a number from ${range.min} to ${range.max}`
  const choices = [...new Set([...range.of, ...(range.also ?? [])])].map((it) => `\`${it}\``)
  return `one of ${choices.join(', ')}${range.isOpen ? ', or any other' : ''}`
}

function whereText({ kind, reason, worksIn }: KindInfo): string {
  const isSimulated = worksIn.includes('simulation')
  if (reason === undefined) return isSimulated ? '' : ' It does not work in a simulation.'
  if (!isApplicationFault({ kind })) return ` It works only in a simulation: ${reason}.`
  return ` It works only with \`chaos run\`${isSimulated ? ' and in a simulation' : ''}.`
}
