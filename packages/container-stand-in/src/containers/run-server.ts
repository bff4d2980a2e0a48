// Runs a container's service as a command of its shell.
import { Exit, type Process } from '../shell/process.ts'
import type { Container } from './container.ts'
import type { Service } from './services.ts'

/** Like the real server, it ends only with the container. A start script cannot pass over what `start` refuses. */
export async function runServer(
  container: Container,
  process: Process,
  start: () => Promise<Service>,
): Promise<number> {
  try {
    await container.service.run(start, process.signal)
  } catch (error) {
    if (error instanceof Exit) throw error
    process.stderr(`${container.fail(error)}\n`)
    return 1
  }
  await process.machine.sleep(Number.POSITIVE_INFINITY, process.signal, false)
  return 0
}
