// The Dockerfile's last step: gives Node's image the scripts, folders and users of Kafka's images.
import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { warnAlways } from '@actorlog/cli/command-parts'
import { commandTable } from '@actorlog/cli/help'
import type { Io } from '@actorlog/cli/io'
import { imageScripts, OPEN_FOLDERS, SCRIPT_FOLDERS } from '../image/index.ts'
import { writeScripts } from '../kafka-scripts/script-files.ts'

/** A thread stores its compiled code two seconds after its start (bundle-main.ts). */
const CODE_STORED_MS = 2_500

export async function installImage(io: Io): Promise<void> {
  for (const folder of OPEN_FOLDERS) {
    mkdirSync(folder, { recursive: true })
    chmodSync(folder, 0o777)
  }
  for (const folder of SCRIPT_FOLDERS)
    writeScripts(io.program, folder, (message) => warnAlways(io, message))
  for (const [path, text] of imageScripts(Object.keys(commandTable)))
    write(path, text, OPEN_FOLDERS.includes(dirname(path)) ? 0o777 : 0o755)
  // The modules of Testcontainers write this file into the working directory.
  write('/zookeeper.properties', '', 0o666)
  appendFileSync('/etc/passwd', 'appuser:x:1000:1000::/home/appuser:/bin/bash\n')
  appendFileSync('/etc/group', 'appuser:x:1000:\n')
  // Scripts for Confluent's image use bash's syntax under `sh`, and dash drops a variable whose name has a hyphen.
  rmSync('/bin/sh')
  symlinkSync('bash', '/bin/sh')
  await storeCompiledCode(io)
}

function write(path: string, text: string, mode: number): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
  chmodSync(path, mode)
}

/** Runs a broker once. Otherwise each container would compile the same code. */
async function storeCompiledCode(io: Io): Promise<void> {
  const env = { ...io.env, ACTORLOG_HOME: mkdtempSync('/tmp/actorlog-'), KAFKA_NODE_ID: '1' }
  const run = (...words: string[]): unknown =>
    execFileSync('actorlog', words, { env, input: 'record\n', stdio: 'pipe' })
  run('start', '--detach', '--port', 'auto', '--topic', 'first')
  run('produce', 'first')
  run('wait', 'ready')
  await setTimeout(CODE_STORED_MS)
  run('stop')
  rmSync(env.ACTORLOG_HOME, { recursive: true })
}
