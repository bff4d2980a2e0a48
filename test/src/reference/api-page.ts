// Writes the page of the library's API, from the comments that an editor shows.
import { code, link, oneLine, page } from './markdown.ts'
import { type Commented, type Declared, entryPoints, type Member, publicApi } from './public-api.ts'

/** The sections in their order. A declaration belongs to the last one that matches the path of its file. */
const SECTIONS: readonly (readonly [title: string, paths: RegExp])[] = [
  ['Clusters', /./],
  ['Clients', /^packages\/(client|io-node|io-interfaces)\//],
  ['Topics and codecs', /client\/src\/(topic|codec|standard-schema)|schemas\/|schema-registry\//],
  ['Producing', /client\/src\/(producer|transactions)|src\/record-headers/],
  ['Consuming', /client\/src\/(consumer|share)\//],
  ['Administration', /client\/src\/admin\//],
  ['Errors and events of the client', /client\/src\/(errors|events)/],
  ['Faults', /fault-injector\/|cluster\/chaos/],
  ["Inspecting the cluster's own actors", /inspection\/|cluster\/actors/],
  ['Actors', /^runtime\/src\/(?!inspection)|^packages\/(stateful-\w+|durable-actors|workflows)\//],
  ['Entities', /^packages\/entities\//],
  ['Processors', /^packages\/processors\//],
  ['Tests', /cluster-api\/src\/test\/|^packages\/with-system\//],
  [
    'Simulation',
    /cluster-api\/src\/sim\/|^packages\/(chaos|chaos-run|simulator|simulator-checkers)\//,
  ],
]

/** A longer signature loses the bodies of its object types, whose members are listed below it. */
const SIGNATURE_MAX = 110

export function apiPage(): string {
  const all = withInnerBases(
    merged(publicApi().filter((it) => it.comment !== '' || it.members.length > 0)),
  )
  const sections = SECTIONS.flatMap(([title]) => [
    `## ${title}`,
    ...all
      .filter(({ path }) => SECTIONS.findLast(([, paths]) => paths.test(path))?.[0] === title)
      .sort((a, b) => rankOf(a) - rankOf(b) || a.name.localeCompare(b.name, 'en'))
      .flatMap(paragraphsOf)
      // An instance of either class has the same members.
      .map((text) => text.replaceAll('StatefulSystem', 'System')),
  ])
  return page('API', 'the comments of the public types', [
    'This page has what the package exports, and the types that the exports use. Your editor shows the same comments. In the examples, `cluster` is a running `Cluster`, and imports are left out. A `Duration` is a number of milliseconds, or text such as `500ms` or `10s`.',
    SECTIONS.map(([title]) => link(title)).join(' · '),
    '## Entry points',
    ...entryPoints().map((entry) => exportsOf(entry, all)),
    ...sections,
  ])
}

/** A type that extends another of the same name, as `SystemView` does, is shown once with the members of both. */
function merged(all: readonly Declared[]): Declared[] {
  const byTitle = new Map<string, Declared>()
  for (const it of all) {
    const first = byTitle.get(titleOf(it))
    if (first === undefined) byTitle.set(titleOf(it), it)
    else if (first.bases.length > 0) {
      const inherited = it.members.filter(({ name }) =>
        first.members.every((own) => own.name !== name),
      )
      byTitle.set(titleOf(it), {
        ...first,
        bases: it.bases,
        members: [...first.members, ...inherited],
      })
    }
  }
  return [...byTitle.values()]
}

/**
 * Options and systems that users cannot import, and that only one type extends, are shown as that type's own. So
 * `System` has the members of `StatefulSystem` and `PlainSystem`.
 */
function withInnerBases(all: readonly Declared[]): Declared[] {
  const names = (text: string, { name }: Declared): boolean => text.split('<')[0] === name
  const isBaseOf = (it: Declared, base: Declared): boolean =>
    it.bases.some((text) => names(text, base))
  const parts = all
    .filter(({ name, exportedBy }) => /(Options|System)$/.test(name) && exportedBy.length === 0)
    .filter((part) => all.filter((it) => isBaseOf(it, part)).length === 1)
  const whole = (it: Declared): Declared => {
    const own = parts.filter((part) => isBaseOf(it, part)).map(whole)
    const inherited = own
      .flatMap(({ members }) => members)
      .filter(({ name }) => it.members.every((member) => member.name !== name))
    return {
      ...it,
      bases: it.bases.flatMap((text) => own.find((part) => names(text, part))?.bases ?? text),
      members: /System$/.test(it.name)
        ? [...it.members, ...inherited]
        : [...inherited, ...it.members],
    }
  }
  return all.filter((it) => !parts.includes(it)).map(whole)
}

function exportsOf(entry: string, all: readonly Declared[]): string {
  const exported = all.filter(({ exportedBy }) => exportedBy.includes(entry))
  const links = (some: readonly Declared[]): string =>
    some
      .toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
      .map((it) => link(code(it.name), titleOf(it)))
      .join(', ')
  const types = links(exported.filter((it) => !it.isValue))
  return `**${code(entry)}** exports ${links(exported.filter((it) => it.isValue))}.\n\nIts types are ${types}.`
}

/** What a reader looks for comes first: what can be called, then what has examples, then options, then the rest. */
function rankOf(it: Declared): number {
  if (it.exportedBy.length === 0) return it.name.endsWith('Admin') ? 1 : 4
  const hasExample = [it, ...it.members].some(({ examples }) => examples.length > 0)
  if (hasExample) return 0
  if (it.isValue || /^(Producer|Consumer|ShareConsumer|Admin)$/.test(it.name)) return 1
  return it.name.endsWith('Options') ? 2 : 3
}

function titleOf({ kind, name }: Declared): string {
  return `${kind} ${name}`
}

function paragraphsOf(it: Declared): string[] {
  const hasSignature = it.kind === 'function' || (it.members.length === 0 && it.kind !== 'class')
  const bases = it.bases.map((base) => code(base)).join(' and ')
  return [
    `### ${titleOf(it)}`,
    hasSignature ? fenced(it.signatures.join('\n')) : '',
    it.comment + (bases === '' ? '' : ` It has the members of ${bases}.`),
    ...it.examples.map(fenced),
    it.members.flatMap((member) => linesOf(member, '')).join('\n'),
  ]
}

function linesOf(member: Member, indent: string): string[] {
  const examples = member.examples.flatMap((it) => ['', ...fenced(it).split('\n'), ''])
  return [
    `${indent}- ${signatureOf(member)}: ${oneLine(member.comment)}`,
    ...examples.map((line) => (line === '' ? '' : `${indent}  ${line}`)),
    ...member.members.flatMap((each) => linesOf(each, `${indent}  `)),
  ]
}

function signatureOf({ signatures }: Commented): string {
  const short = (text: string): string =>
    text.length > SIGNATURE_MAX ? text.replace(/\{ (?:[^{}]|\{[^{}]*\})* \}/g, '{ … }') : text
  return signatures.map((it) => code(short(it).replace(/^get (\w+)\(\)/, '$1'))).join(' or ')
}

function fenced(text: string): string {
  return `\`\`\`ts\n${text}\n\`\`\``
}
