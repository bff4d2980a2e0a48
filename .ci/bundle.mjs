// Bundles a package with the workspace's packages that it needs, into `dist/bundle` (decision 0006):
//
//   code/       the modules as CommonJS chunks; each module is in one of them, so each class exists once per thread
//   NAME.js     one for each export of the package, for `require`, with NAME.mjs for `import`
//   NAME.js     one for each module that is run by its URL; it loads the chunks with V8's cached code
//   PACKAGE/    one for each package of native-packages.mjs
//   build.json  the hash of the code and the packages that it needs, for the copy that `start` runs from
//   THIRD-PARTY-LICENSES    those of the packages that are compiled in
//
// Nothing is listed here: exports come from package.json, the rest from the modules (bundle-plugin.mjs).
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { argv, stderr } from 'node:process'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { bundlePlugin, LOADER, ON_DEMAND, programName } from './bundle-plugin.mjs'
import { buildConsole, CONSOLE_FILES } from './console.mjs'
import { writeNativePackages } from './native-packages.mjs'
import { exportsOf, MAIN, neededFolders, ROOT, readManifest, thirdParty } from './workspaces.mjs'

/** An older Node would fail somewhere within, at the first method that it lacks. */
const NODE_CHECK =
  "if (parseInt(process.versions.node) < 20) throw new Error('actorlog needs Node 20.20 or later, and this is ' + process.version)"

/** In a user's bundle in the format of ES modules, the chunks would fail at their first `require` or `__filename`. */
const BUNDLE_CHECK =
  "if (typeof __filename !== 'string') throw new Error('actorlog cannot be part of this bundle. Leave it outside (esbuild: --external:actorlog), and install it beside the bundle.')"

/**
 * Chunks for the modules that each worker thread loads. rolldown would make a chunk for each set of programs that share a
 * module, and a file costs a thread's start as much as 10 KB of code. A chunk may import only from earlier ones.
 */
const THREAD_CHUNKS = Object.entries({
  basics: [
    'assert/dist/(assert|sometimes)',
    'client/dist/telemetry/registration',
    'io-interfaces/dist/(abort-outcome|backoff|duration|timer-heap)',
    'io-node/dist/(clock|plain-prototype|random)',
    'runtime/dist/(codec/codec|core/fifo|errors|hosting/node-doors|kinds|random/keyed-random|refs|threads/end-thread)',
    'runtime/dist/threads/output',
  ],
  rings: [
    'sharedarraybuffer-ringbuffer/dist/(consumer|copy|layout|producer|wake)',
    'runtime/dist/(arena/extents|threads/shared-clock)',
  ],
  'thread-core': ['runtime/dist/(core/[\\w-]+|supervision)'],
  'thread-links': [
    'runtime/dist/arena/(arena|arena-memory|foreign-arena)',
    'runtime/dist/threads/(codec-memory|control-codec|cpu-wait|lane|link|mesh|pause-gate|record-writer)',
    'runtime/dist/threads/(thread-module|topology|turn-loop|vitals|wire)',
  ],
  'actor-values': [
    'runtime/dist/actors/(inference/(index|signature)|services/(service|thread-services))',
    'runtime/dist/actors/values/[\\w-]+',
    'runtime/dist/actors/(api/(address|options|refusal-error)|definitions/definition|thread/(handler-deadline|stray-errors))',
    'runtime/dist/actors/(scheduling/(async-context|time-limit)|counters/counters)',
    'runtime/dist/actors/interceptors/[\\w-]+',
  ],
  'actor-host': [
    'runtime/dist/actors/transport/[\\w-]+',
    'runtime/dist/actors/life/(cell|handler-context|handling|host|instance|last-messages|lifecycle|second-state)',
    'runtime/dist/actors/life/(intercepted-handlers|starting|stopping|supervision|user-code)',
    'runtime/dist/actors/(api/actor-thread|definitions/(keys|plain-module)|scheduling/(run-queue|timers))',
    'runtime/dist/actors/delivery/(channels|dropped-messages|handler-call|mailbox|open-asks|outbox|watches)',
    'runtime/dist/actors/delivery/pools/(job-timeout|pool-intake)',
    'runtime/dist/actors/(imports/(importer|load-definition|source)|thread/(endpoint|local-peer))',
    'runtime/dist/actors/view/(sums|thread-reader)',
    'runtime/dist/actors/system/(router|closing/(activity|thread-closing))',
  ],
}).map(([name, paths]) => {
  const pattern = new RegExp(`/(${paths.join('|')})\\.js$`)
  return { name, test: (id) => pattern.test(id.replaceAll('\\', '/')) }
})

/** Bundles what `tsc -b` has compiled of the main package, unless that was done. */
export async function bundle() {
  await buildConsole()
  const program = pathToFileURL(join(ROOT, 'packages/library/dist/cluster-program.js'))
  const { isBundleCurrent, stampName } = await import(program.href)
  if (isBundleCurrent()) return
  stderr.write('bundling …\n')
  const target = await writeBundle(MAIN, ['dist/cli.js', 'dist/main.js'])
  const inputs = [
    ...neededFolders(MAIN).map((folder) => `${folder}/dist/.tsbuildinfo`),
    `${MAIN}/package.json`,
    CONSOLE_FILES,
    'node_modules/.package-lock.json',
    '.ci/bundle.mjs',
    '.ci/bundle-plugin.mjs',
    '.ci/native-packages.mjs',
    '.ci/lmdb-entry.cjs',
  ].map((path) => join(ROOT, path))
  const stamp = inputs.map((path) => [relative(target, path), statSync(path).mtimeMs])
  writeFileSync(join(target, stampName), JSON.stringify(Object.fromEntries(stamp)))
}

/** Bundles the package in `folder`, with `programs` of it that no module names; resolves to the bundle's folder. */
export async function writeBundle(folder, programs) {
  const { build } = await import('rolldown')
  const target = join(ROOT, folder, 'dist/bundle')
  rmSync(target, { recursive: true, force: true })
  mkdirSync(target)
  const exported = new Map(exportsOf(folder).map(({ name, module }) => [name, module]))
  const started = programs.map((path) => join(ROOT, folder, path))
  const common = { cwd: ROOT, platform: 'node' }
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
    input: join(ROOT, MAIN, 'dist', LOADER),
    output: { dir: target, format: 'cjs', strict: true },
  })
  const write = (name, ...lines) => writeFileSync(join(target, name), `${lines.join('\n')}\n`)
  write('package.json', '{ "type": "commonjs" }')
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
      const cached = `globalThis[Symbol.for('actorlog.load ' + __dirname)]?.('${name}')`
      write(
        fileName,
        NODE_CHECK,
        BUNDLE_CHECK,
        cached,
        `module.exports = require('./code/${fileName}')`,
      )
      write(`${name}.mjs`, `import all from './${fileName}'`, ...exports.map(reexport))
      continue
    }
    const loaded = `require('./${LOADER}').load('${programName(facadeModuleId)}')`
    // `import` takes the whole of `module.exports` for the default export.
    const value = exports.join() === 'default' ? `${loaded}.default` : loaded
    write(fileName, '#!/usr/bin/env node', `module.exports = ${value}`)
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

if (argv[1] === fileURLToPath(import.meta.url)) await bundle()
