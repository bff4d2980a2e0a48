#!/usr/bin/env node
// The program `actorlog`.

import { runProgram } from '@actorlog/cli/run-program'

runProgram(() => import('./main.ts'))
