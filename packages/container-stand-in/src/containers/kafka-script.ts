// Runs one of Kafka's scripts with the files and the addresses that it would see in the container.
import { Readable } from 'node:stream'
import { Refusal } from '../decisions/errors.ts'
import { endpointsOf } from '../decisions/listeners.ts'
import { childOf, environmentOf, type Process, pathIn, type Write } from '../shell/process.ts'
import type { Container } from './container.ts'

/** The call with which the modules set `advertised.listeners` after the start. */
const ADVERTISING_FLAGS = '--add-config --alter --bootstrap-server --entity-name --entity-type'

export async function runKafkaScript(
  container: Container,
  name: string,
  given: readonly string[],
  process: Process,
): Promise<number> {
  const { engine, files, service } = container
  // The port tells the two apart: ZooKeeper's port leads to the broker too.
  const args = given.map((it) => it.replace(/^--zookeeper(?==|$)/, '--bootstrap-server'))
  const argumentOf = (flag: string): string =>
    (args.includes(flag) && args[args.indexOf(flag) + 1]) || ''
  const advertised = /^advertised\.listeners=\[([^\]]*)\]$/.exec(argumentOf('--add-config'))?.[1]
  if (name === 'kafka-configs' && advertised !== undefined) {
    const { owner, broker } = await service.findBroker(
      endpointsOf(argumentOf('--bootstrap-server')),
      process.signal,
    )
    const flags = args
      .filter((it) => it.startsWith('--'))
      .sort()
      .join(' ')
    if (
      flags !== ADVERTISING_FLAGS ||
      argumentOf('--entity-type') !== 'brokers' ||
      argumentOf('--entity-name') !== String(broker.id)
    )
      throw new Refusal(
        'this form of kafka-configs with advertised.listeners',
        `give only --alter --entity-type brokers --entity-name ${broker.id}`,
      )
    owner.confirmAdvertised(advertised)
    process.stdout(`Completed updating config for broker ${broker.id}.\n`)
    return 0
  }
  const run = childOf(process.signal)
  // The script would turn a refusal or a limit into a failure of its own, which the report would miss.
  const guarded =
    (write: Write): Write =>
    (data) => {
      try {
        if (!run.signal.aborted) write(data)
      } catch (error) {
        run.abort(error)
      }
    }
  const code = await engine.services.runScript({
    name,
    args,
    isBeforeKafka4: container.spec.image.isBeforeKafka4,
    kafkaRelease: container.spec.image.kafkaRelease,
    env: environmentOf(process),
    stdin: process.stdin ?? Readable.from([]),
    signal: run.signal,
    stdout: guarded(process.stdout),
    stderr: guarded((data) =>
      process.stderr(typeof data === 'string' ? files.withOwnPaths(data) : data),
    ),
    hostPath: (path) => files.hostPath(pathIn(process, path)),
    unsupported: (flag) => run.abort(new Refusal(`${name} ${flag}`)),
    async route(servers) {
      try {
        const { owner, broker, port } = await service.findBroker(endpointsOf(servers), run.signal)
        return owner.routeTo(broker, port)
      } catch (error) {
        run.abort(error)
        throw error
      }
    },
  })
  run.signal.throwIfAborted()
  return code
}
