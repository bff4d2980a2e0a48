// `exec --testcontainers`: serves the Engine API on a private socket, with this process's brokers behind it.

import type { EngineOptions, RunningEngine } from '@actorlog/cli/container-stand-in'
import { ContainerOutcomes } from '@actorlog/cli/exec'
import { Engine, engineVariables, serveEngine } from '../index.ts'
import { scriptTable } from '../kafka-scripts/script-table.ts'
import { ryukImagesOfProject } from './class-path-ryuk.ts'
import { ContainerBroker } from './container-broker.ts'
import { ContainerFacts } from './container-facts.ts'
import { checkedImages, openSocketFolder } from './engine-socket.ts'
import { switchFrameworkVariables } from './framework-variables.ts'
import { declaresRyuk, ryukChoices } from './ryuk-choices.ts'

export async function startEngine({
  images,
  name,
  warn,
  cluster,
  ...context
}: EngineOptions): Promise<RunningEngine> {
  const declared = checkedImages(images)
  const { folder, path, address, env, properties, remove } = await openSocketFolder(
    context.io,
    name,
    warn,
  )
  // The jar always declares the image, which it has from Testcontainers itself.
  const ofProject = declaresRyuk(declared) ? [] : await ryukImagesOfProject(process.cwd(), warn)
  const ryuk = ryukChoices(context.io.env, properties, declared, ofProject)
  const outcomes = new ContainerOutcomes()
  const facts = new ContainerFacts()
  const engine = new Engine({
    folder,
    declared: { ...ryuk.declared, ...declared },
    warn,
    services: {
      scriptNames: [...scriptTable.keys()],
      startBroker: (request) => ContainerBroker.start(request, { ...context, outcomes, facts }),
      async runScript(call) {
        const { runInContainer } = await import('./container-script.ts')
        const { kafkaVersion } = context.shared
        return await runInContainer(
          context.io,
          kafkaVersion ? { ...call, isBeforeKafka4: kafkaVersion === '3.9' } : call,
        )
      },
    },
  })
  if (context.io.relaysStderr) engine.report.warnOfFailures()
  const closeSocket = await serveEngine(engine, path)
  const frameworks = cluster ? await switchFrameworkVariables(engine, cluster) : undefined
  const close = async (): Promise<void> => {
    closeSocket()
    frameworks?.close()
    await engine.close()
  }
  return {
    env: { ...env, ...engineVariables(address), ...ryuk.env, ...frameworks?.env },
    facts,
    async finish() {
      await close()
      return outcomes.resultWith(engine.report)
    },
    async [Symbol.asyncDispose]() {
      await close()
      remove()
    },
  }
}
