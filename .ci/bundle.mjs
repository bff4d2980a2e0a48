// Bundles a package with the workspace's packages that it needs, into `dist/bundle` (decision 0006):
//
//   code/       the modules as CommonJS chunks; each module is in one of them, so each class exists once per thread
//   NAME.js     one for each export of the package, for `require`, with NAME.mjs for `import`
//   NAME.js     one for each module that is run by its URL; like an export, it loads the chunks with V8's cached code
//   PACKAGE/    one for each package of native-packages.mjs
//   build.json  the hash of the code and the packages that it needs, for the copy that `start` runs from
//   THIRD-PARTY-LICENSES    those of the packages that are compiled in
//
// Nothing is listed here: exports come from package.json, the rest from the modules (bundle-plugin.mjs).
import { createHash } from 'node:crypto'
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join, relative } from 'node:path'
import { stderr } from 'node:process'
import { isDeepStrictEqual } from 'node:util'
import { readJson } from './build-steps.mjs'
import {
  bundlePlugin,
  LOADER,
  ON_DEMAND,
  programName,
  SAME_COPY,
  STRIP_TYPES,
} from './bundle-plugin.mjs'
import { writeNativePackages } from './native-packages.mjs'
import { LIBRARY_CHECK, PROGRAM_CHECK } from './node-floor.mjs'
import {
  exportsOf,
  filesUnder,
  MAIN,
  neededFolders,
  ROOT,
  readManifest,
  thirdParty,
} from './workspaces.mjs'

/** In a user's bundle in the format of ES modules, the chunks would fail at their first `require` or `__filename`. */
const BUNDLE_CHECK =
  "if (typeof __filename !== 'string') throw new Error('actorlog cannot be part of this bundle. Leave it outside (esbuild: --external:actorlog), and install it beside the bundle.')"

/**
 * Whether Node's own `require` has loaded an export. Only then may our loader take over. Jest, Vitest's `vmThreads` and
 * bundlers make their own `module`, and must see each `require`. So does Bun. Deno is faster with its own cache.
 */
const IS_NODE_MODULE =
  "!process.versions.deno && module instanceof process.getBuiltinModule('node:module')"

/**
 * Chunks for the modules that each worker thread loads. rolldown would make a chunk for each set of programs that share a
 * module, and a file costs a thread's start as much as 10 KB of code. A chunk may import only from earlier ones.
 */
const THREAD_CHUNKS = Object.entries({
  basics: [
    'assert/src/(assert|sometimes)',
    'client/src/telemetry/registration',
    'io-interfaces/src/(abort-outcome|backoff|duration|handler-context|options-object|timer-heap)',
    'bytes/src/text',
    'io-node/src/(clock|errors|object-parts|plain-prototype|random)',
    'io-node/src/(inspect-values|record-headers|temporal-values|text-bytes|value-kinds)',
    'runtime/src/(codec/codec|core/fifo|errors|hosting/node-doors|kinds|random/keyed-random|refs|threads/end-thread)',
    'runtime/src/threads/output',
  ],
  rings: [
    'sharedarraybuffer-ringbuffer/src/(consumer|copy|layout|producer|wake)',
    'runtime/src/(arena/extents|threads/shared-clock)',
  ],
  'thread-core': ['runtime/src/(core/[\\w-]+|supervision)'],
  'thread-links': [
    'runtime/src/arena/(arena|arena-memory|foreign-arena)',
    'runtime/src/threads/(codec-memory|control-codec|cpu-wait|lane|link|mesh|pause-gate|record-writer)',
    'runtime/src/threads/(thread-module|topology|turn-loop|vitals|wire)',
  ],
  'actor-values': [
    'runtime/src/actors/(inference/(index|signature)|services/(service|thread-services))',
    'runtime/src/actors/values/[\\w-]+',
    'runtime/src/actors/(api/(address|options|refusal-error)|definitions/definition|thread/(handler-deadline|stray-errors))',
    'runtime/src/actors/(scheduling/(async-context|time-limit)|counters/counters)',
  ],
  'actor-host': [
    'runtime/src/actors/transport/(?!thread-gate|on-demand)[\\w-]+',
    'runtime/src/threads/(node-actor-doors|poll-loop|wakefulness)',
    'runtime/src/actors/life/(cell|handler-context|handling|host|instance|kept|last-messages|lifecycle)',
    'runtime/src/actors/life/(message-timer|starting|stopping|supervision|user-code)',
    'runtime/src/actors/(api/actor-thread|definitions/(keys|plain-module))',
    'runtime/src/actors/scheduling/(run-queue|timers)',
    'runtime/src/actors/delivery/(channels|dropped-messages|handler-call|mailbox|open-asks|outbox|watches)',
    'runtime/src/actors/delivery/pools/(job-timeout|pool-intake)',
    'runtime/src/actors/(imports/(importer|load-definition|source)|thread/(endpoint|local-peer))',
    'runtime/src/actors/view/(sums|thread-reader)',
    'runtime/src/actors/system/(router|closing/(activity|thread-closing))',
  ],
  // The jobs of a plain module need none of these.
  'actor-definitions': [
    'runtime/src/actors/(api/spawn-settings|definitions/actor|interceptors/(?!on-demand)[\\w-]+)',
  ],
}).map(([name, paths]) => {
  const pattern = new RegExp(`/(${paths.join('|')})\\.ts$`)
  return { name, test: (id) => pattern.test(id.replaceAll('\\', '/')) }
})

/** In the bundle of a checkout: when each of its inputs was written. */
const STAMP = 'built-from.json'

/** Bundles the main package, unless the bundle is of the present source. */
export async function bundle() {
  const stamp = `${MAIN}/dist/bundle/${STAMP}`
  const inputs = inputTimes()
  if (isDeepStrictEqual(readJson(stamp), inputs)) return
  stderr.write('bundling …\n')
  await writeBundle(MAIN, ['src/cli.ts'])
  writeFileSync(join(ROOT, stamp), JSON.stringify(inputs))
}

function inputTimes() {
  const ofPackages = neededFolders(MAIN).flatMap((folder) => [
    `${folder}/package.json`,
    ...filesUnder(`${folder}/src`).filter((path) => !path.endsWith('.test.ts')),
  ])
  const paths = [
    ...ofPackages,
    ...filesUnder('packages/console/web'),
    'packages/console/build-pages.mjs',
    'packages/console/pages.mjs',
    'node_modules/.package-lock.json',
    ...filesUnder('.ci').filter((path) => /\.[cm]js$/.test(path)),
  ]
  // A copy of the checkout may have lost the fractions.
  const writtenMs = (path) => Math.floor(statSync(join(ROOT, path)).mtimeMs)
  return Object.fromEntries(paths.map((path) => [path, writtenMs(path)]))
}

/** Bundles the package in `folder`, with `programs` of it that no module names; resolves to the bundle's folder. */
export async function writeBundle(folder, programs) {
  const { build } = await import('rolldown')
  const target = join(ROOT, folder, 'dist/bundle')
  rmSync(target, { recursive: true, force: true })
  mkdirSync(target, { recursive: true })
  const exported = new Map(exportsOf(folder).map(({ name, module }) => [name, module]))
  const started = programs.map((path) => join(ROOT, folder, path))
  const common = { cwd: ROOT, platform: 'node', tsconfig: false, transform: STRIP_TYPES }
  const { output } = await build({
    ...common,
    input: Object.fromEntries(exported),
    // `THREAD_CHUNKS` needs that. A test compares the exports with those of the modules.
    preserveEntrySignatures: 'allow-extension',
    // Our indexes make cycles among the planned chunks, with which rolldown skips this pass and warns.
    experimental: { chunkOptimization: { avoidRedundantChunkLoads: false } },
    plugins: [bundlePlugin(started, thirdParty(folder))],
    output: {
      dir: join(target, 'code'),
      format: 'cjs',
      exports: 'named',
      strict: true,
      keepNames: true,
      // Doc comments would be a tenth of the code. Editors take them from the type declarations.
      comments: { legal: true, annotation: true, jsdoc: false },
      dynamicImportInCjs: false,
      chunkFileNames: '[name].js',
      codeSplitting: { groups: THREAD_CHUNKS, includeDependenciesRecursively: false },
    },
  })
  await build({
    ...common,
    input: join(ROOT, MAIN, 'src/bundle-main.ts'),
    output: { dir: target, format: 'cjs', strict: true },
  })
  const write = (name, ...lines) => writeFileSync(join(target, name), `${lines.join('\n')}\n`)
  write('package.json', '{ "type": "commonjs" }')
  copyFileSync(join(ROOT, '.ci/same-copy.cjs'), join(target, 'code', SAME_COPY))
  const chunks = [...output, ...(await writeNativePackages(build, target, output))]
  write('THIRD-PARTY-LICENSES', ...licensesOf(chunks))
  const hash = chunks.reduce((sum, { code }) => sum.update(code), createHash('sha256'))
  const needed = { ...thirdParty(folder), ...thirdParty(folder, 'optionalDependencies') }
  // Only the state of entities and processors is kept in LMDB, and its binaries are larger than all the rest.
  const dependencies = Object.keys(needed).filter((name) => !name.startsWith('@lmdb/'))
  write('build.json', JSON.stringify({ hash: hash.digest('hex').slice(0, 16), dependencies }))
  for (const { name, fileName, facadeModuleId, isEntry, exports } of output) {
    if (!isEntry || fileName.endsWith(ON_DEMAND)) continue
    if (exported.has(name) && fileName === `${name}.js`) {
      const cached = `require('./${LOADER}').loadExport('${name}')`
      const value = `${IS_NODE_MODULE} ? ${cached} : require('./code/${fileName}')`
      write(fileName, LIBRARY_CHECK, BUNDLE_CHECK, `module.exports = ${value}`)
      write(`${name}.mjs`, `import all from './${fileName}'`, ...exports.map(reexport))
      continue
    }
    const loaded = `require('./${LOADER}').load('${programName(facadeModuleId)}')`
    // `import` takes the whole of `module.exports` for the default export.
    const value = exports.join() === 'default' ? `${loaded}.default` : loaded
    const isBin = started.some((path) => programName(path) === programName(facadeModuleId))
    write(fileName, '#!/usr/bin/env node', isBin ? PROGRAM_CHECK : '', `module.exports = ${value}`)
  }
  return target
}

/** The name, version and license of each third-party package that has code in these chunks. */
function licensesOf(chunks) {
  const folders = chunks
    .flatMap(({ moduleIds }) => moduleIds)
    .flatMap((id) => /^[^\0]*node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(id)?.[0] ?? [])
  return [...new Set(folders)].sort().map((folder) => {
    const { name, version, license } = readManifest(relative(ROOT, folder))
    const texts = readdirSync(folder)
      .filter((file) => /^(licen[cs]e|notice)/i.test(file))
      .map((file) => readFileSync(join(folder, file), 'utf8'))
    return [`===== ${name} ${version} (${license})`, ...texts].join('\n\n')
  })
}

function reexport(name) {
  return name === 'default' ? 'export default all.default' : `export const ${name} = all.${name}`
}
