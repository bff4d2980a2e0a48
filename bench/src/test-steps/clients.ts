// The clients of test-steps, and how each one's program is installed and started. The programs are in
// bench/clients/test-steps.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { classPathOf, POM } from '../apache-kafka.ts'
import { PACKAGES } from '../client-processes.ts'
import { CACHE, install } from '../npm-cache.ts'

const PROGRAMS = fileURLToPath(new URL('../../clients/test-steps', import.meta.url))
const BUILT = join(CACHE, 'test-steps')

/** A program and its first arguments. The brokers and the group protocol follow. */
export type Command = readonly [program: string, ...words: string[]]

/** A library with one of its group protocols. */
export interface TestClient {
  readonly name: string
  /** The value of `group.protocol`. */
  readonly protocol: 'classic' | 'consumer'
  /** Installs or compiles what is missing. */
  readonly prepare: () => Command | Promise<Command>
}

export const CLIENTS: readonly TestClient[] = [
  { name: 'kafkajs', protocol: 'classic', prepare: kafkajs },
  ...withBothProtocols('librdkafka', () => python('with_librdkafka.py', 'confluent-kafka==2.17.0')),
  ...withBothProtocols('java', java),
  {
    name: 'aiokafka',
    protocol: 'classic',
    prepare: () => python('with_aiokafka.py', 'aiokafka==0.15.0'),
  },
  ...withBothProtocols('franz-go', () => go('franz-go')),
  { name: 'kafka-go', protocol: 'classic', prepare: () => go('kafka-go') },
]

function withBothProtocols(name: string, prepare: TestClient['prepare']): TestClient[] {
  return [
    { name, protocol: 'classic', prepare },
    { name: `${name}-848`, protocol: 'consumer', prepare },
  ]
}

function kafkajs(): Command {
  const installed = install(PACKAGES.kafkajs)
  if (installed === undefined) throw new Error(`npm cannot install ${PACKAGES.kafkajs.join(' ')}`)
  return [execPath, join(PROGRAMS, 'kafkajs.mjs'), installed]
}

function python(script: string, requirement: string): Command {
  const folder = join(BUILT, requirement)
  const complete = join(folder, 'complete')
  if (!existsSync(complete)) {
    run('python3', '-m', 'venv', folder)
    run(join(folder, 'bin/pip'), 'install', '-q', requirement)
    writeFileSync(complete, '')
  }
  return [join(folder, 'bin/python'), join(PROGRAMS, script)]
}

async function java(): Promise<Command> {
  const [source, folder] = [join(PROGRAMS, 'TestSteps.java'), join(BUILT, 'java')]
  const complete = join(folder, 'complete')
  const changedMs = Math.max(statSync(source).mtimeMs, statSync(POM).mtimeMs)
  if (!existsSync(complete) || statSync(complete).mtimeMs < changedMs) {
    mkdirSync(folder, { recursive: true })
    const jars = await classPathOf(POM, folder)
    run('javac', '-cp', jars, '-d', folder, source)
    writeFileSync(complete, jars)
  }
  const classPath = [folder, readFileSync(complete, 'utf8')].join(delimiter)
  // The optimizing compiler would take a core from the steps that are being timed.
  return ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', classPath, 'TestSteps']
}

function go(library: string): Command {
  const program = join(BUILT, 'go')
  run('go', 'build', '-C', join(PROGRAMS, 'go'), '-buildvcs=false', '-o', program, '.')
  return [program, library]
}

function run(program: string, ...words: string[]): void {
  execFileSync(program, words, { stdio: 'pipe' })
}
