// The routes of `execInContainer`, which the libraries' port checks use too.
import { setTimeout } from 'node:timers/promises'
import type { Container } from '../containers/container.ts'
import type { Exec } from '../containers/processes.ts'
import { EngineError } from '../decisions/errors.ts'
import { execSpec, isDetached } from '../decisions/requests.ts'
import { type Exchange, jsonOf, openStream, type Routes } from './exchange.ts'

/**
 * Python's client reads the headers through a buffer, and the output from the bare socket. It loses output that arrives
 * together with the headers, and relies on the time that Docker needs to start a process.
 */
const PYTHON_DELAY_MS = 100

export const EXEC_ROUTES: Routes = {
  async 'POST /containers/*/exec'(exchange) {
    const spec = execSpec(await jsonOf(exchange))
    return [201, { Id: exchange.engine.container(exchange.key).processes.createExec(spec) }]
  },
  async 'POST /exec/*/start'(exchange) {
    const { container, exec } = execOf(exchange)
    if (exchange.upgraded === undefined && isDetached(await jsonOf(exchange))) {
      void container.processes.startExec(exec, async () => () => {})
      return [200]
    }
    await container.processes.startExec(exec, async () => {
      const output = openStream(exchange, exec.spec.hasTty)
      if (/python/i.test(exchange.request.headers['user-agent'] ?? ''))
        await setTimeout(PYTHON_DELAY_MS)
      return output
    })
    return undefined
  },
  'GET /exec/*/json'(exchange) {
    const { container, exec } = execOf(exchange)
    const Running = exec.isStarted && exec.exitCode === undefined
    return [
      200,
      { ID: exchange.key, ContainerID: container.id, Running, ExitCode: exec.exitCode ?? null },
    ]
  },
}

function execOf({ engine, key }: Exchange): { container: Container; exec: Exec } {
  for (const container of engine.containers) {
    const exec = container.processes.execs.get(key)
    if (exec !== undefined) return { container, exec }
  }
  throw new EngineError(404, `No such exec instance: ${key}`)
}
