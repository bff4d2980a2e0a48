// The kill rounds on our own cluster, with each broker on its own thread.
import { report } from '../../src/driver/driver.ts'
import { countAcrossKills } from '../../src/processors/kill-rounds.ts'

const kills = Number(process.argv[2])
const figures = await countAcrossKills({ kills, threads: true })
report(`exact totals across ${kills} kills of workers and brokers: ${JSON.stringify(figures)}`)
