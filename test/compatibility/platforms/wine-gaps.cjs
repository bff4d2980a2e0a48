// Loaded into every Node process and thread under Wine, for what that lacks and Windows has.
const modules = require('node:module')
const net = require('node:net')
const threads = require('node:worker_threads')

process.env.UNDER_WINE = '1'

// Wine lacks the socket option TCP_KEEPALIVE, and Node then fails with `connect UNKNOWN`.
net.Socket.prototype.setKeepAlive = function () {
  return this
}

// A worker with options of its own does not inherit this file.
threads.Worker = class extends threads.Worker {
  constructor(file, options = {}) {
    const execArgv = options.execArgv && [...options.execArgv, '--require', __filename]
    super(file, { ...options, execArgv })
  }
}

/**
 * Follows the links of a checkout. The imports of source files by each other are resolved without the disk: Node
 * calls `stat` for each import statement, and Wine asks another process for each `stat`.
 */
function resolverOf(links) {
  const isSource = (url) =>
    url.endsWith('.ts') &&
    !url.includes('/fixtures/') &&
    links.some(([, to]) => url.startsWith(`${to}src/`))
  const isOwnImport = ({ parentURL = '', conditions }) =>
    isSource(parentURL) && [...conditions].includes('import')
  const workspaces = new Map()
  return {
    known(name, context) {
      if (!isOwnImport(context)) return undefined
      const url = name.startsWith('.')
        ? new URL(name, context.parentURL).href
        : workspaces.get(name)
      return url && isSource(url)
        ? { url, format: 'module-typescript', shortCircuit: true }
        : undefined
    },
    followed(name, context, found) {
      const link = links.find(([from]) => found.url.startsWith(from))
      if (link === undefined) return found
      const url = found.url.replace(...link)
      if (isOwnImport(context)) workspaces.set(name, url)
      return { ...found, url }
    },
  }
}

// Wine shows a symbolic link as its target, so the packages of a checkout would be loaded under two names.
const checkout = process.env.WINE_CHECKOUT ?? threads.getEnvironmentData('WINE_CHECKOUT')
if (checkout !== undefined && !threads.isInternalThread) {
  // A worker with its own `env` lacks WINE_CHECKOUT, but inherits this data.
  threads.setEnvironmentData('WINE_CHECKOUT', checkout)
  const { readFileSync } = require('node:fs')
  const { join } = require('node:path')
  const { pathToFileURL } = require('node:url')
  const urlOf = (path) => `${pathToFileURL(join(checkout, path))}/`
  const lock = JSON.parse(readFileSync(join(checkout, 'package-lock.json')))
  const links = Object.entries(lock.packages)
    .filter(([, { link }]) => link)
    .map(([path, { resolved }]) => [urlOf(path), urlOf(resolved)])
  const { known, followed } = resolverOf(links)
  modules.registerHooks({
    resolve: (name, context, next) =>
      known(name, context) ?? followed(name, context, next(name, context)),
  })
}

// A test checks that a thread does not load this module.
if (threads.isMainThread) {
  const childProcess = require('node:child_process')

  // Many tests give a child process its own `env`. The child would then lack the NODE_OPTIONS that preload this file.
  const withThisFile = (env) => {
    const { NODE_OPTIONS: given = '' } = env
    const own = `${given} --require ${JSON.stringify(__filename)}`
    const NODE_OPTIONS = given.includes('wine-gaps') ? given : own
    return { ...env, NODE_OPTIONS, ...(checkout && { WINE_CHECKOUT: checkout }) }
  }
  const { spawn } = childProcess.ChildProcess.prototype
  childProcess.ChildProcess.prototype.spawn = function (options) {
    const env = Object.fromEntries(options.envPairs.map((pair) => pair.split(/(?<!^)=(.*)/s)))
    const envPairs = Object.entries(withThisFile(env)).map((pair) => pair.join('='))
    return spawn.call(this, { ...options, envPairs })
  }
  for (const name of ['spawnSync', 'execFileSync']) {
    const run = childProcess[name]
    childProcess[name] = (...args) =>
      run(...args.map((arg) => (arg?.env ? { ...arg, env: withThisFile(arg.env) } : arg)))
  }

  // Windows has tar.exe, with which tests unpack their fixtures. npm has a library for it.
  const { execFileSync } = childProcess
  childProcess.execFileSync = (program, words, options) => {
    if (program !== 'tar' || words[0] !== '-xzf') return execFileSync(program, words, options)
    const tar = require(`${process.env.WINE_NPM}/node_modules/tar`)
    return tar.extract({ sync: true, file: words[1], cwd: words[3] })
  }
}
modules.syncBuiltinESMExports()
