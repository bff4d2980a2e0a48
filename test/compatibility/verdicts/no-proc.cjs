// Hides /proc from the process that loads it, as on macOS.
const fs = require('node:fs')

for (const name of ['readFileSync', 'readdirSync', 'readlinkSync']) {
  const real = fs[name]
  fs[name] = (path, ...rest) =>
    real(/^\/proc\b/.test(String(path)) ? '/no-such-folder' : path, ...rest)
}
require('node:module').syncBuiltinESMExports()
