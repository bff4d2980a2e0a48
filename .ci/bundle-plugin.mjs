// What rolldown must know about our modules: which imports stay outside the bundle, and which modules are run by URL.
import { existsSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, isAbsolute, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { nativePath } from './native-packages.mjs'
import { packageName, ROOT } from './workspaces.mjs'

/** The file of a bundle that loads its programs, built from packages/actorlog/src/bundle-main.ts. */
export const LOADER = 'bundle-main.js'

/** A module of this name is loaded when one of its exports is first used, and not when it is imported. */
const ON_DEMAND_SOURCE = 'on-demand.ts'
/** How the name of such a module's chunk ends. */
export const ON_DEMAND = 'on-demand.js'
/** The name that `same-copy.cjs` has among the bundle's chunks. */
export const SAME_COPY = 'same-copy.js'

/** As Node does when it runs the source: an import goes only if it says `import type`. */
export const STRIP_TYPES = { typescript: { onlyRemoveTypeImports: true } }

/** The module that builds the console's pages when it is imported. */
const PAGES = /[\\/]packages[\\/]console[\\/]pages\.mjs$/

/**
 * The tables of mysql2 that are never used. Our sessions speak UTF-8, show the server's message for an error instead of
 * its name, and never ask for the built-in certificates of Amazon's servers.
 */
const UNUSED =
  /node_modules.(iconv-lite.encodings.(dbcs-data|sbcs-data-generated)\.js$|mysql2.lib.constants.errors\.js$|aws-ssl-profiles.)/

/** The driver of MongoDB works without these packages, and names the missing one if an option needs it. */
const MONGODB_PEERS =
  /^(@aws-sdk\/|@mongodb-js\/zstd|(gcp-metadata|kerberos|mongodb-client-encryption|snappy|socks)$)/

/** The name in the bundle of a module that is run by its URL: `runtime-threads-worker-main`. */
export function programName(module) {
  const parts = relative(ROOT, module).replace(/\.ts$/, '').split(/[\\/]/)
  return parts.filter((part) => part !== 'packages' && part !== 'src').join('-')
}

/**
 * The plugin for one bundle. `programs` are run by URL although no module says so. Users install the packages in
 * `dependencies`; all others are compiled into the bundle.
 */
export function bundlePlugin(programs, dependencies) {
  const emitted = new Set()
  const chunkOf = (context, id) => {
    const fileName = `${programName(id)}.js`
    if (!emitted.has(id)) {
      context.emitFile({ type: 'chunk', id, fileName, preserveSignature: 'strict' })
    }
    emitted.add(id)
    return fileName
  }
  const urlOf = (context, id) => `new URL('../${chunkOf(context, id)}', import.meta.url)`
  return {
    name: 'actorlog',
    buildStart() {
      for (const id of programs) urlOf(this, id)
    },
    resolveId: {
      filter: { id: /^[^.]|^\.\.\/bundle-main\.js$|^\.\/[\w-]+-on-demand\.js$/ },
      handler(id, importer) {
        if (id === `../${LOADER}` || id.endsWith(`-${ON_DEMAND}`)) return { id, external: true }
        if (importer === undefined || isAbsolute(id) || id.startsWith('\0')) return null
        if (isBuiltin(id)) return { id, external: true, moduleSideEffects: false }
        if (/node_modules.mongodb\b/.test(importer) && MONGODB_PEERS.test(id))
          return { id, external: true }
        const isInstalled = packageName(id) in dependencies
        return isInstalled ? { id, external: true, moduleSideEffects: false } : null
      },
    },
    load: {
      filter: { id: [UNUSED, PAGES] },
      handler: (id) => (PAGES.test(id) ? constantsOf(id) : 'module.exports = {}'),
    },
    transform: {
      filter: {
        id: { include: /\.ts$/, exclude: /node_modules/ },
        code: /import\.meta\.url|import\(|\/on-demand\.ts/,
      },
      async handler(source, id) {
        const code = await withoutTypes(source, id)
        const tree = this.parse(code)
        const edits = [
          ...editsOf(tree, id, (module) => urlOf(this, module)),
          ...tree.body.flatMap((node) =>
            onDemandEdits(node, id, (module) => chunkOf(this, module)),
          ),
        ]
        const edit = (text, { start, end, to }) => text.slice(0, start) + to + text.slice(end)
        const edited = edits.toSorted((a, b) => b.start - a.start).reduce(edit, code)
        return { code: edited, moduleType: 'js' }
      },
    },
    // Last, as earlier output is printed again: V8 keeps ASCII text as it was read, at one byte per character.
    generateBundle(_, files) {
      const escaped = (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`
      for (const file of Object.values(files)) {
        const code = withPlainExports(file.code).replace(/^#!.*\n/, '')
        file.code = withSameCopy(code, file.fileName).replace(/[^\0-\x7f]/g, escaped)
      }
    },
  }
}

/** A module that exports the values of another one, as literals. */
async function constantsOf(id) {
  return Object.entries(await import(pathToFileURL(id).href))
    .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)}`)
    .join('\n')
}

async function withoutTypes(source, id) {
  const { transform } = await import('rolldown/utils')
  const { code, errors } = await transform(id, source, { tsconfig: false, ...STRIP_TYPES })
  if (errors.length > 0) throw errors[0]
  return code
}

/**
 * Chunks export to each other through getters, and until V8 has optimized a function, each use of an import is a call.
 * Functions, classes and constants never change, and are defined before the exports at the chunk's end.
 */
function withPlainExports(code) {
  const declared = /^(?:(?:async )?function\*? ([\w$]+)\(|const ([\w$]+) =|var ([\w$]+) = class )/gm
  const fixed = new Set([...code.matchAll(declared)].flatMap((match) => match.slice(1)))
  const getter =
    /^Object\.defineProperty\(exports, "([\w$]+)", \{\n\tenumerable: true,\n\tget: function\(\) \{\n\t\treturn ([\w$]+);\n\t\}\n\}\);$/gm
  return code.replace(getter, (text, key, name) =>
    fixed.has(name) ? `exports.${key} = ${name};` : text,
  )
}

/** The replacements in a module's syntax tree that make its URLs and computed imports work in the bundle. */
function editsOf(node, id, urlOf) {
  if (typeof node !== 'object' || node === null) return []
  const { type, start, end } = node
  const [first, second] = node.arguments ?? []
  if (type === 'CallExpression' && node.callee.name === 'createRequire') return []
  if (node.callee?.callee?.name === 'createRequire' && nativePath(first.value) !== undefined)
    return [{ start: first.start, end: first.end, to: `'${nativePath(first.value)}'` }]
  if (type === 'NewExpression' && node.callee.name === 'URL' && isOwnUrl(second)) {
    if (first.value?.endsWith('/')) return []
    const module = resolve(dirname(id), String(first.value))
    if (module.endsWith('.ts') && existsSync(module)) return [{ start, end, to: urlOf(module) }]
    throw new Error(`${id}: the bundle holds only modules of TypeScript, named by a literal URL`)
  }
  if (isOwnUrl(node)) return [{ start, end, to: `${urlOf(id)}.href` }]
  const inner = Object.values(node).flatMap((child) => editsOf(child, id, urlOf))
  if (type !== 'ImportExpression' || node.source.type === 'Literal') return inner
  // A script that V8 runs from cached code cannot use `import`.
  const to = `require('../${LOADER}').importModule`
  return [{ start, end: start + 'import'.length, to }, ...inner]
}

/** Replaces a statement that names an on-demand module by code that requires its chunk at the first use. */
function onDemandEdits({ type, start, end, source, specifiers }, id, chunkOf) {
  if (source?.value.endsWith(`/${ON_DEMAND_SOURCE}`) !== true) return []
  const load = `??= require('./${chunkOf(resolve(dirname(id), source.value))}')`
  if (type === 'ExportNamedDeclaration') {
    const forward = ({ local, exported }) =>
      `export function ${exported.name}(...args) { return (loadedAt${start} ${load}).${local.name}(...args) }`
    return [{ start, end, to: [`let loadedAt${start}`, ...specifiers.map(forward)].join('\n') }]
  }
  const [namespace] = specifiers
  if (namespace?.type !== 'ImportNamespaceSpecifier')
    throw new Error(`${id}: write "import * as" for ${source.value}`)
  const { name } = namespace.local
  const to = `let ${name}Loaded; const ${name} = new Proxy({}, { get: (_, key) => (${name}Loaded ${load})[key] });`
  return [{ start, end, to }]
}

/**
 * Makes a chunk call `same-copy.cjs`. Each `require` stays a literal, which a user's bundler must see. The chunk
 * is a block, since Babel refuses a `return` outside a function.
 */
function withSameCopy(code, name) {
  const wrapper = `module.constructor.builtinModules ? (load) => load : require("./${SAME_COPY}")(module, "${name}")`
  return code
    .replace(/\(\) => require\("\.\/[^"]+"\)/g, 'inSameCopy($&)')
    .replace(/\?\?= (require\("\.\/[^"]+"\))/g, '??= inSameCopy(() => $1)()')
    .replace(/^("use strict";\n)?/, `$&const inSameCopy = ${wrapper};\nif (inSameCopy) {\n`)
    .concat('\n}\n')
}

function isOwnUrl(node) {
  return node?.object?.type === 'MetaProperty' && node.property.name === 'url'
}
