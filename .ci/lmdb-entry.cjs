// In a bundle, this file stands for the package lmdb. A project that has the same version shares our binary, and two
// copies of the JavaScript would disagree about its read buffer after a value of 16 MiB. So the project's copy is used.
const { dirname, join } = require('node:path')

function isInstalled() {
  try {
    const manifest = join(dirname(require.resolve('lmdb')), '../package.json')
    return require(manifest).version === require('./package.json').version
  } catch {
    return false
  }
}

// biome-ignore lint/correctness/noUndeclaredDependencies: it is the project's
module.exports = isInstalled() ? require('lmdb') : require('./compiled.cjs')
