#!/usr/bin/env node
// The file that npm links as `actorlog`. It is not compiled, because npm links only what exists when it installs.
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import zlib from 'node:zlib'

const bundled = '../dist/bundle/actorlog-cli.js'

// The newest function of Node that every command needs.
if (zlib.crc32 === undefined) {
  process.stderr.write(
    `actorlog needs Node 20.20 or later (22.2 of Node 22), and this is ${process.version}\n`,
  )
  process.exitCode = 1
} else if (existsSync(new URL(bundled, import.meta.url))) createRequire(import.meta.url)(bundled)
else {
  process.stderr.write(
    'actorlog is not built: run `npm start` in a checkout; install from git without --ignore-scripts\n',
  )
  process.exitCode = 1
}
