// What fails under Wine without any code of ours. Tests are skipped under Wine only for these; wine-gaps.cjs works
// around the last.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { createRequire } from 'node:module'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const folder = fs.mkdtempSync(join(tmpdir(), 'limits-'))
const attempts = {
  'a symbolic link': () => fs.symlinkSync(folder, join(folder, 'link'), 'junction'),
  'a database of LMDB': () => createRequire(import.meta.url)('lmdb').open(join(folder, 'db'), {}),
  'the removal of an open file': () => {
    fs.openSync(join(folder, 'open'), 'w')
    fs.rmSync(join(folder, 'open'))
    if (fs.existsSync(join(folder, 'open'))) throw new Error('its name is still there')
  },
  'the API of the TypeScript compiler': () => {
    const call = `import('typescript/sync').then(({ API }) => {
      new API({ cwd: '.' }).createSnapshot()
      process.exit()
    })`
    execFileSync(process.execPath, ['-e', call], { stdio: 'ignore', timeout: 20_000 })
  },
  'a connection with keep-alive': async () => {
    const server = net.createServer().listen(0, '127.0.0.1').unref()
    await once(server, 'listening')
    const socket = net.connect(server.address().port, '127.0.0.1').setKeepAlive(true, 60_000)
    await once(socket, 'connect')
    socket.destroy()
  },
}
for (const [name, attempt] of Object.entries(attempts)) {
  try {
    await attempt()
    console.log(`${name}: works`)
  } catch (error) {
    console.log(`${name}: ${error.message}`)
  }
}
