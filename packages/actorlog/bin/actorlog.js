#!/usr/bin/env node
// The file that npm links as `actorlog`. It is not compiled, because npm links only what exists when it installs.
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'

const bundled = '../dist/bundle/actorlog-cli.js'

// The bundle's program checks the version of Node.
if (existsSync(new URL(bundled, import.meta.url))) createRequire(import.meta.url)(bundled)
else {
  process.stderr.write(
    'actorlog is not built: run `npm start` in a checkout; install from git without --ignore-scripts\n',
  )
  process.exitCode = 1
}
