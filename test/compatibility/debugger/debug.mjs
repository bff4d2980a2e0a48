// A debugger, as an editor has one: it attaches to every thread, and stands at the first breakpoint for some time.
//
//   node debug.mjs SECONDS WORD...    runs `node --inspect WORD...`
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'

const [seconds, ...words] = process.argv.slice(2)
const child = spawn(process.execPath, ['--inspect-brk=127.0.0.1:0', ...words], {
  stdio: ['ignore', 'inherit', 'pipe'],
})
process.on('SIGTERM', () => child.kill('SIGKILL'))
let socket
let id = 0
let hasStopped = false

function post(sessionId, method, params) {
  const message = JSON.stringify({ id: ++id, method, params })
  if (sessionId === undefined) socket.send(message)
  else post(undefined, 'NodeWorker.sendMessageToWorker', { sessionId, message })
}

function attach(sessionId) {
  post(sessionId, 'Debugger.enable')
  post(sessionId, 'Runtime.runIfWaitingForDebugger')
}

function heard(sessionId, text) {
  const { method, params } = JSON.parse(text)
  if (method === 'NodeWorker.attachedToWorker') attach(params.sessionId)
  if (method === 'NodeWorker.receivedMessageFromWorker') heard(params.sessionId, params.message)
  if (method !== 'Debugger.paused') return
  const stays = !hasStopped && params.callFrames[0].functionName === 'stopHere'
  hasStopped ||= stays
  if (stays) console.log('stopped')
  setTimeout(() => post(sessionId, 'Debugger.resume'), stays ? seconds * 1000 : 0)
}

createInterface(child.stderr).on('line', (line) => {
  if (line.startsWith('Debugger listening') && socket === undefined) {
    socket = new WebSocket(line.split(' ').at(-1))
    socket.onmessage = ({ data }) => heard(undefined, data)
    socket.onopen = () => {
      post(undefined, 'NodeWorker.enable', { waitForDebuggerOnStart: true })
      attach(undefined)
    }
  } else if (line.startsWith('Waiting for the debugger')) socket.close()
  else if (!/^(Debugger |For help)/.test(line)) console.error(line)
})
const [code] = await once(child, 'close')
process.exit(code ?? 1)
