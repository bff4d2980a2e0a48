// Real processes on this machine's system. The application is a child of a shell, and holds a connection to the test.
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { delimiter, join } from 'node:path'
import { text } from 'node:stream/consumers'
import t, { type Test } from 'tap'
import { ProcessGroup } from './process-group.ts'
import { type CommandLine, processSystem } from './process-system.ts'
import { loadJobs } from './windows-job.ts'
import { windowsProcesses } from './windows-processes.ts'
import { findProgram } from './windows-programs.ts'

const isWindows = process.platform === 'win32'
const POSIX = { skip: isWindows && 'Windows has no SIGTERM' }
const WINDOWS = { skip: !isWindows && 'only on Windows' }
const node = process.execPath
const { env } = process

/** A line for the shell that runs an echo client, and the connection of that client. */
async function echoing(t: Test) {
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  const folder = t.testdir({
    'echo.cjs': `const socket = require('node:net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1')
      socket.pipe(socket)`,
  })
  const connected = once(server, 'connection').then(([socket]) => {
    const closed = new Promise((resolve) => socket.on('error', () => {}).on('close', resolve))
    return { socket: socket.resume() as Socket, closed }
  })
  return { line: `"${node}" "${join(folder, 'echo.cjs')}" && exit 0`, connected }
}

async function outputOf(command: CommandLine, path = ''): Promise<string> {
  const name = Object.keys(env).find((key) => /^path$/i.test(key)) ?? 'PATH'
  const { child, exited } = await ProcessGroup.start(command, {
    env: { ...env, [name]: `${path}${delimiter}${env[name]}` },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const [output] = await Promise.all([child.stdout ? text(child.stdout) : '', exited])
  return output.trim()
}

t.test('a kill reaches the children of a shell', async (t) => {
  const { line, connected } = await echoing(t)
  const running = await ProcessGroup.start(line, { env, stdio: 'ignore' })
  const { closed } = await connected
  running.signal('SIGKILL')
  t.equal((await running.exited).code, 137)
  await closed
})

t.test('a pause reaches them too, and two pauses end with one resumption', async (t) => {
  const { line, connected } = await echoing(t)
  const running = await ProcessGroup.start(line, { env, stdio: 'ignore' })
  t.teardown(async () => void (await running.stop(0)))
  const { socket } = await connected
  running.signal('SIGSTOP')
  running.signal('SIGSTOP')
  // A process that runs answers long before a new one has started and ended.
  await outputOf([node, '-e', '0'])
  socket.write('a')
  await outputOf([node, '-e', '0'])
  t.equal(socket.bytesRead, 0)
  running.signal('SIGCONT')
  t.equal(String(await once(socket, 'data')), 'a')
})

t.test('a program that is not found is an error of the start', async (t) => {
  await t.rejects(outputOf(['no-such-program', 'a']), { exitCode: 127, message: /not found/ })
})

// Root can search every folder, so only another user meets the fault. `.ci/run` takes the user `nobody`.
t.test('a folder in PATH that cannot be searched does not change the reason', POSIX, async (t) => {
  const folder = t.testdir({ notes: 'text' })
  const locked = join(folder, 'locked')
  mkdirSync(locked, { mode: 0o600 })
  const path = `${locked}${delimiter}${folder}`
  await t.rejects(outputOf(['no-such-program'], path), { exitCode: 127, message: /not found$/ })
  for (const program of ['notes', join(folder, 'notes')])
    await t.rejects(outputOf([program], path), { exitCode: 126, message: /not executable$/ })
  const { whyNotRun } = await processSystem()
  const output = ['sh: 1: check: Permission denied']
  t.equal(whyNotRun('check', { code: 127, output }, env), 'sh: 1: check: not found')
  t.equal(whyNotRun('check', { code: 126, output }, env), output[0])
})

t.test('an application behind a shell has time to stop cleanly', POSIX, async (t) => {
  const child = `const timer = setInterval(() => {}, 1000)
    process.on('SIGTERM', () => setTimeout(() => { console.log('flushed'); clearInterval(timer) }, 50))
    console.log('ready')`
  const running = await ProcessGroup.start(['sh', '-c', '"$0" -e "$1"; true', node, child], {
    env: {},
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  await new Promise((ready) =>
    running.child.stdout?.on('data', (text) => {
      output += text
      ready(undefined)
    }),
  )
  await running.stop(60_000)
  t.equal(output, 'ready\nflushed\n')
})

t.test('a process outside the group gets no signal', POSIX, async (t) => {
  const start = () => ProcessGroup.start(['sleep', '600'], { env, stdio: 'ignore' })
  const [own, other] = await Promise.all([start(), start()])
  own.signal('SIGKILL', other.child.pid)
  t.match(await Promise.all([own.stop(60_000), other.stop(60_000)]), [
    { text: /SIGKILL/ },
    { text: /SIGTERM/ },
  ])
})

t.test('a batch file is found by its name, and its arguments stay text', WINDOWS, async (t) => {
  const folder = t.testdir({ 'show.cmd': `@"${node}" -p "process.argv.slice(1).join('+')" %*\r\n` })
  t.equal(await outputOf(['show', 'a b', 'c&d', 'e,f'], folder), 'a b+c&d+e,f')
  for (const word of ['a"&echo b', 'a\nb'])
    await t.rejects(outputOf(['show', word], folder), { exitCode: 126, message: /batch file/ })
})

t.test('unsafe arguments of a batch file are refused before anything starts', async (t) => {
  const folder = t.testdir({ 'show.cmd': '', 'old.BAT': '' })
  const options = { env: { Path: folder, PATHEXT: '.exe;.cmd;.BAT' }, stdio: 'ignore' } as const
  const start = (...command: string[]) => windowsProcesses('').spawn(command, options)
  for (const program of ['show', 'show.cmd', 'old', join(folder, 'show')])
    for (const words of [['a"&echo b'], ['a"', '|b'], ['a\nb'], ['a\rb']])
      t.throws(() => start(program, ...words), { exitCode: 126, message: /batch file/ })
  t.throws(() => start('absent', 'a\nb'), { exitCode: 127, message: /not found$/ })
})

t.test('Windows finds a program by PATH and PATHEXT, in their order', async (t) => {
  const folder = t.testdir({
    first: { npm: '', 'both.cmd': '', 'both.exe': '', 'early.cmd': '', script: '', 'dir.exe': {} },
    second: { 'npm.cmd': '', 'early.exe': '', 'a.b.exe': '' },
  })
  const Path = `${join(folder, 'first')}${delimiter}"${join(folder, 'second')}"`
  const find = (program: string) => findProgram(program, { Path, PathExt: '.exe;.cmd' })
  for (const [program, file] of [
    ['npm', 'second/npm.cmd'],
    ['both', 'first/both.exe'],
    ['both.cmd', 'first/both.cmd'],
    ['early', 'first/early.cmd'],
    ['a.b', 'second/a.b.exe'],
    ['script', 'first/script'],
    [join(folder, 'second/early'), 'second/early.exe'],
  ] as const)
    t.equal(find(program), join(folder, file))
  for (const program of ['dir', 'absent', './both', '']) t.equal(find(program), undefined)
})

t.test('a job takes in what its process has started before', WINDOWS, async (t) => {
  const { line, connected } = await echoing(t)
  const { child } = (await processSystem()).spawn(line, {
    env,
    stdio: 'ignore',
    isForeground: true,
  })
  const { closed } = await connected
  const newJob = loadJobs()
  if (typeof newJob === 'string') throw new Error(newJob)
  newJob(child.pid ?? 0)?.close()
  await t.resolves(closed)
})

t.test('Windows has no SIGTERM, and no pause without jobs', async (t) => {
  t.same(Object.keys(windowsProcesses(() => undefined).missingSignals), ['SIGTERM'])
  t.match(windowsProcesses('no ffi').missingSignals, { SIGSTOP: /no ffi/ })
})

t.test('a process that cannot join a job says that it cannot be paused', async (t) => {
  const whyOf = async (newJob: ReturnType<typeof loadJobs>) => {
    const tree = windowsProcesses(newJob).spawn('exit 0', { env, stdio: 'ignore' })
    await once(tree.child, 'exit')
    return tree.whyNoPause
  }
  t.match(await whyOf(() => undefined), /could not join a job object/)
  t.equal(await whyOf(() => ({ kill() {}, suspend() {}, resume() {}, close() {} })), undefined)
})

t.test('a line that cmd.exe could not run is told from a check that fails', async (t) => {
  const why = (line: string, code = 1) =>
    windowsProcesses('').whyNotRun(line, { code, output: [] }, env)
  t.equal(why('no-such-program --count 3'), "'no-such-program' was not found")
  for (const line of ['test $(wc -l <f) = 3', 'psql $DATABASE_URL', "grep 'a b' f"])
    t.match(why(line), /written for sh/)
  t.equal(why('echo "it\'s" && exit 1'), undefined)
  t.equal(why('no-such-program', 0), undefined)
})
