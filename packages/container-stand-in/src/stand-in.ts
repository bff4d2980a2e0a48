// All that the command line uses of this package.
import type { ContainerStandIn } from '@actorlog/cli/container-stand-in'

/** The program gives it to the commands. */
export const containerStandIn: ContainerStandIn = {
  runScript: async (...args) => (await import('./kafka-scripts/run-script.ts')).runScript(...args),
  writeScripts: async (...args) =>
    (await import('./kafka-scripts/script-files.ts')).writeScripts(...args),
  temporaryScripts: async (...args) =>
    (await import('./kafka-scripts/script-files.ts')).temporaryScripts(...args),
  generateImage: async (...args) =>
    (await import('./exec-docker/user-engine.ts')).generateImage(...args),
  runImageProgram: async (...args) =>
    (await import('./image-programs/image-programs.ts')).runImageProgram(...args),
  imageStart: () => import('./image-programs/image-start.ts'),
  executeWithDocker: async (...args) =>
    (await import('./exec-docker/exec-docker.ts')).executeWithDocker(...args),
  executeWithEngine: async (...args) =>
    (await import('./exec-testcontainers/exec-engine.ts')).executeWithEngine(...args),
  startEngine: async (options) =>
    (await import('./exec-testcontainers/start-engine.ts')).startEngine(options),
}
