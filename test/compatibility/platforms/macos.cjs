// The part of the imitation of macOS that is inside Node: the name of the platform, and no /proc. macos.c loads it.
const fs = require('node:fs')
const Module = require('node:module')
const { getCallSites } = require('node:util')
const threads = require('node:worker_threads')

const OPTION = `--require "${__filename}"`
const { env } = process
if (env.NODE_OPTIONS === OPTION) delete env.NODE_OPTIONS
else if (env.NODE_OPTIONS) env.NODE_OPTIONS = env.NODE_OPTIONS.replace(`${OPTION} `, '')

// Packages choose their binaries by the platform, so they are told the truth. The bundle has copies of two.
const PACKAGE = /\/node_modules\/(?!actorlog\/)|\/(lmdb|fs-native-extensions)\/\w+\.cjs$/
function platform() {
  const [, ...callers] = getCallSites(5, { sourceMap: false })
  const files = callers.map(({ scriptName }) => scriptName || 'node:')
  return PACKAGE.test(files.find((file) => !file.startsWith('node:')) ?? '') ? 'linux' : 'darwin'
}
function set(value) {
  Object.defineProperty(process, 'platform', { value, writable: true })
}
Object.defineProperty(process, 'platform', { get: platform, set })

const READS = [
  'access',
  'exists',
  'lstat',
  'open',
  'readFile',
  'readdir',
  'readlink',
  'stat',
  'statfs',
]
for (const [owner, ending] of [
  [fs, ''],
  [fs, 'Sync'],
  [fs.promises, ''],
]) {
  for (const name of READS.map((it) => it + ending).filter((it) => it in owner)) {
    owner[name] = new Proxy(owner[name], {
      apply: (real, self, [path, ...rest]) =>
        real.call(
          self,
          typeof path === 'string' ? path.replace(/^\/(?=(proc|sys)\b)/, '/no-') : path,
          ...rest,
        ),
    })
  }
}

// A thread that is given options of its own would not load this file.
threads.Worker = class Worker extends threads.Worker {
  constructor(file, options = {}) {
    const { env = process.env, execArgv } = options
    const own =
      env === threads.SHARE_ENV
        ? { execArgv: execArgv && ['--require', __filename, ...execArgv] }
        : { env: { ...env, NODE_OPTIONS: [OPTION, env.NODE_OPTIONS ?? []].flat().join(' ') } }
    super(file, { ...options, ...own })
  }
}
Module.syncBuiltinESMExports()
