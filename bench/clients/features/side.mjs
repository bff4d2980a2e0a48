// One side of one load of features.bench.ts. It prints its operations for a second of CPU time.
//
//   node side.mjs GROUP LOAD SIZE actorlog|other
//
// The working folder has the packages, and the environment names the cluster.
import { writeSync } from 'node:fs'
import { argv, exit } from 'node:process'

const [group, load, size, side] = argv.slice(2)
const { LOADS } = await import(`./${group}.mjs`)
const { count, cpuSeconds } = await LOADS[load][side](Number(size))
writeSync(1, `${count / cpuSeconds}\n`)
// The sides leave their connections open, since closing them is not measured.
exit(0)
