// Turns a package of the workspace into one that installs by itself, while npm packs it (decision 0006). npm packs
// package.json as it finds it, so the one for users takes the place of the checkout's for that moment.
//
//   pack.mjs prepack     builds the package in the current folder, and puts the files for users in place
//   pack.mjs postpack    restores the checkout
//   pack.mjs prepare     like prepack, in the temporary clone of `npm install git+…`; elsewhere it does nothing
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { argv, cwd, env, platform } from 'node:process'
import { compile } from './build-steps.mjs'
import { writeBundle } from './bundle.mjs'
import { programName } from './bundle-plugin.mjs'
import { writeDeclarations } from './declarations.mjs'
import { LEFT_BY_EXAMPLES, manualFiles } from './manual.mjs'
import { ready } from './ready.mjs'
import { CHECKOUT_MANIFEST, CHECKOUT_PAGES, restoreCheckout } from './restore.mjs'
import { exportsOf, MAIN, neededFolders, ROOT, readManifest, thirdParty } from './workspaces.mjs'

const here = relative(ROOT, cwd()).replaceAll('\\', '/')
const isGitInstall = env._PACOTE_NO_PREPARE_ !== undefined
const step = argv[2]
if (step === 'prepack' || (step === 'prepare' && isGitInstall)) await prepack()
if (step === 'prepare' && isGitInstall && env.npm_config_global === 'true') unlinkClone()
if (step === 'postpack') restoreCheckout(here, { wasInterrupted: false })

async function prepack() {
  await ready()
  // The root stands for the main package: a git URL can name no other folder.
  const folder = here === '' ? MAIN : here
  const needed = neededFolders(folder)
  const { scripts: _, devDependencies: __, ...own } = readManifest(folder)
  const manifest = needed.length === 1 ? compiled(folder, own) : await bundled(folder, own)
  const notices = needed.map((each) => join(ROOT, each, 'NOTICE')).filter(existsSync)
  const notice = notices.map((path) => readFileSync(path, 'utf8')).join('\n')
  const place = (name) => join(ROOT, here, name)
  renameSync(place('package.json'), place(CHECKOUT_MANIFEST))
  writeFileSync(place('package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  if (here !== '') copyFileSync(join(ROOT, 'LICENSE'), place('LICENSE'))
  if (notice !== '') writeFileSync(place('NOTICE'), notice)
  if (folder === MAIN) writeManual(place)
}

function writeManual(place) {
  const files = manualFiles()
  if (here === '') {
    for (const [name, kept] of Object.entries(CHECKOUT_PAGES)) renameSync(place(name), place(kept))
    copyFileSync(join(ROOT, MAIN, 'README.md'), place('README.md'))
  }
  for (const [path, content] of files) {
    if (here === '' && path.startsWith('examples/')) continue // The root has them already.
    mkdirSync(dirname(place(path)), { recursive: true })
    writeFileSync(place(path), content)
  }
}

/** Compiles a package that needs no other; returns its package.json for users. */
function compiled(folder, manifest) {
  rmSync(join(ROOT, folder, 'dist'), { recursive: true, force: true })
  compile(folder)
  const exports = exportsOf(folder).map(({ subpath, name }) => [
    subpath,
    { types: `./dist/${name}.d.ts`, default: `./dist/${name}.js` },
  ])
  return { ...manifest, exports: Object.fromEntries(exports) }
}

/** Bundles a package with its types; resolves to its package.json for users. */
async function bundled(folder, manifest) {
  const from = here === folder ? '' : `${folder}/`
  const bundle = `./${from}dist/bundle`
  const bins = Object.entries(manifest.bin ?? {})
  const programs = bins.map(([, path]) => path)
  if (folder !== MAIN) await writeBundle(folder, programs)
  await writeDeclarations(folder)
  const binOf = (path) =>
    path.startsWith('./src/')
      ? `${bundle}/${programName(join(ROOT, folder, path))}.js`
      : `./${from}${path.slice(2)}`
  const exported = exportsOf(folder)
  const conditions = (name) => ({
    import: { types: `${bundle}/${name}.d.mts`, default: `${bundle}/${name}.mjs` },
    default: { types: `${bundle}/${name}.d.ts`, default: `${bundle}/${name}.js` },
  })
  const documents = manifest.files.filter((path) => path.endsWith('.md'))
  const leftOut = LEFT_BY_EXAMPLES.map((name) => `!examples/**/${name}`)
  const manual = ['CHANGELOG.md', 'docs', 'examples', ...leftOut]
  return {
    ...manifest,
    bin: Object.fromEntries(bins.map(([name, path]) => [name, binOf(path)])),
    exports: {
      ...Object.fromEntries(exported.map(({ subpath, name }) => [subpath, conditions(name)])),
      './package.json': './package.json',
      // For the compiler alone: with `declaration`, it names an inferred type that no export has by its file.
      './types/*': { types: `${bundle}/types/*.d.ts` },
    },
    // For resolvers that know no `exports`, such as TypeScript 5 with `--module commonjs`.
    main: `${bundle}/index.js`,
    types: `${bundle}/index.d.ts`,
    typesVersions: {
      '*': Object.fromEntries(
        exported
          .filter(({ subpath }) => subpath !== '.')
          .map(({ subpath, name }) => [subpath.slice(2), [`${bundle}/${name}.d.ts`]]),
      ),
    },
    files: [
      `${from}dist/bundle`,
      `!${from}dist/bundle/kept`,
      `!${from}dist/bundle/built-from.json`,
      'NOTICE',
      ...documents,
      ...(folder === MAIN ? manual : []),
    ],
    // As a peer, `@types/node` would make Yarn warn in each project that lacks it.
    dependencies: { ...readManifest('').peerDependencies, ...thirdParty(folder) },
    optionalDependencies: thirdParty(folder, 'optionalDependencies'),
    // Yarn would leave the package in a zip file, where V8's code cannot be cached nor the manual be read.
    preferUnplugged: true,
  }
}

/**
 * `npm install -g git+…` prepares the clone with a global install of its own, which links the clone into the place of
 * the package. npm would then unpack into the clone, and delete it.
 */
function unlinkClone() {
  const lib = join(env.npm_config_global_prefix, platform === 'win32' ? '' : 'lib')
  const place = join(lib, 'node_modules', readManifest('').name)
  if (!existsSync(place) || realpathSync(place) !== realpathSync(ROOT)) return
  unlinkSync(place)
  mkdirSync(place)
}
