// Runs one of Kafka's scripts in this process, for a command of a container.

import type { Io, Out } from '@actorlog/cli/io'
import type { ScriptCall } from '../index.ts'
import { runScript } from '../kafka-scripts/run-script.ts'

export function runInContainer(
  { program, containerStandIn }: Io,
  call: ScriptCall,
): Promise<number> {
  const { name, args, env, stdin, signal, stdout, stderr } = call
  return runScript(
    name,
    args,
    {
      env,
      stdin,
      stdout: outOf(stdout),
      stderr: outOf(stderr),
      interrupted: signal,
      program,
      containerStandIn,
    },
    call,
  )
}

/** The engine bounds unread output itself, so a script never waits for 'drain'. */
function outOf(write: ScriptCall['stdout']): Out {
  return {
    write(data, done) {
      write(data)
      done?.()
      return true
    },
    once() {},
  }
}
