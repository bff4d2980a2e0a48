// Collects the type declarations that a package's exports reach, from all packages of the workspace, in its bundle.
// They are CommonJS like the code, so `import` and `require` see the same classes.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'
import { reachedDeclarations } from './reached-declarations.mjs'
import { exportsOf, foldersByName, packageName, ROOT } from './workspaces.mjs'

const SPECIFIER = /((?:^(?:import|export|\})[^'"\n]*\bfrom |^import |\bimport\())(['"])(.+?)\2/gm

/** What the declarations use, whatever `lib` and `types` the user's tsconfig.json has. */
const REFERENCES = ['lib="esnext"', 'types="node"']
  .map((reference) => `/// <reference ${reference} />\n`)
  .join('')

/** Writes `types/`, and `NAME.d.ts` and `NAME.d.mts` for each export, into the bundle of the package in `folder`. */
export async function writeDeclarations(folder) {
  const bundle = join(ROOT, folder, 'dist/bundle')
  const ours = foldersByName()
  const copyOf = (module) =>
    join(
      bundle,
      'types',
      relative(ROOT, module).replace(/^packages.|(?<=[\\/])src[\\/]|\.ts$/g, ''),
    )
  const link = (from, module) =>
    `./${relative(from, copyOf(module)).replaceAll('\\', '/')}.js`.replace('./../', '../')
  const moduleOf = (specifier, from) => {
    if (specifier.startsWith('.')) return resolve(dirname(from), specifier)
    return ours.has(packageName(specifier)) ? createRequire(from).resolve(specifier) : undefined
  }
  rmSync(join(bundle, 'types'), { recursive: true, force: true })
  for (const { name, module } of exportsOf(folder)) {
    const from = `from '${link(bundle, module)}'\n`
    // `export *` leaves a default out. It goes by its name, since in a `.d.mts` the default of CommonJS is the whole.
    const [, main] = /^export default (\w+)/m.exec(readFileSync(module, 'utf8')) ?? []
    const text = `${REFERENCES}export * ${from}${main ? `export { ${main} as default } ${from}` : ''}`
    for (const ending of ['d.ts', 'd.mts']) writeFileSync(join(bundle, `${name}.${ending}`), text)
  }
  let classes = 0
  const entries = exportsOf(folder).map(({ module }) => module)
  // Only now, since the compiler may not have been installed before.
  const { declarationsOf } = await import('../test/src/reference/compiler.ts')
  const all = declarationsOf(folder)
  for (const [module, reached] of await reachedDeclarations(all, entries, moduleOf)) {
    const copy = copyOf(module)
    const linked = (specifier) => {
      const other = moduleOf(specifier, module)
      return other === undefined ? specifier : link(dirname(copy), other)
    }
    const text = reached
      .replace(SPECIFIER, (all, before, _, specifier, at, whole) =>
        isInComment(whole, at) ? all : `${before}'${linked(specifier)}'`,
      )
      // TypeScript 5 targets ES5 by default, where `#private` is an error.
      .replace(/^( +)#private;/gm, (_, indent) => `${indent}private _private${++classes};`)
      // A user's own declarations must be able to name each type that is inferred from ours.
      .replace(/^(?=interface |declare (?:abstract )?class )/gm, 'export ')
    mkdirSync(dirname(copy), { recursive: true })
    writeFileSync(`${copy}.d.ts`, text)
  }
}

function isInComment(text, at) {
  return text.lastIndexOf('/**', at) > text.lastIndexOf('*/', at)
}
