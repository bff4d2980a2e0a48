// Test support: the commands with this package, as a program.

import { runProgram } from '@actorlog/cli/run-program'

runProgram(() => import('./with-containers.ts'))
