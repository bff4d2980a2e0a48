// Test support: the commands without containers, as a program.

import { runProgram } from '../run-program.ts'

runProgram(() => import('./without-containers.ts'))
