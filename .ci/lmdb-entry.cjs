// In a bundle, this file stands for the package lmdb. A project that has the same version shares our binary, and lmdb
// lets the first copy of its JavaScript that opens a database open all later ones. Ours lacks the dictionary for
// compression and the native msgpackr, so the project's copy is used.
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
