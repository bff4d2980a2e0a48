// `npm run rounds -w test -- --rounds 100`: the whole contract, with figures. `--kill-process` kills the process
// that holds all brokers instead of one of them.
import { tmpdir } from 'node:os'
import { parseArgs } from 'node:util'
import { scratchFolder } from '../driver/cleanup.ts'
import { report, say } from '../driver/driver.ts'
import { type Mishap, playRounds } from './rounds.ts'
import { processWorld, threadWorld } from './world.ts'

const GAP_MS_MAX = 1_500

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    'pause-ms': { type: 'string', default: '5000' },
    'cut-ms': { type: 'string', default: '3000' },
    'kill-process': { type: 'boolean', default: false },
    folder: { type: 'string', default: tmpdir() },
    keep: { type: 'boolean', default: false },
  },
})

/** Every third round the controller, every fifth a pause, every seventh a cut link; else a leader. */
function mishapOf(round: number): Mishap {
  if (values['kill-process']) return 'kill all'
  if (round % 7 === 0) return 'cut link'
  if (round % 5 === 0) return 'pause leader'
  return round % 3 === 0 ? 'kill controller' : 'kill leader'
}

const folder = scratchFolder('rounds', values.folder, values.keep)
if (values.keep) say(`kept: ${folder}`)
const world = await (values['kill-process'] ? processWorld : threadWorld)(folder)
const mishaps = Array.from({ length: Number(values.rounds) }, (_, at) => mishapOf(at + 1))
const { rounds, history } = await playRounds(world, {
  folder,
  mishaps,
  seed: Number(values.seed),
  pauseMs: Number(values['pause-ms']),
  cutMs: Number(values['cut-ms']),
})
const kills = rounds.filter((_, at) => mishaps[at]?.startsWith('kill'))
const gaps = kills.map(({ gapMs }) => gapMs).sort((a, b) => a - b)
const at = (share: number) => (gaps[Math.ceil(gaps.length * share) - 1] ?? 0).toFixed(0)
say(`${gaps.length} kills: gap ms p50 ${at(0.5)}, p90 ${at(0.9)}, p95 ${at(0.95)}, max ${at(1)}`)
say(`${gaps.filter((ms) => ms <= GAP_MS_MAX).length} of ${gaps.length} within ${GAP_MS_MAX} ms`)
const { acknowledged, unknown, deliveries, faults } = history
say(`${acknowledged} acknowledged, ${unknown} not, ${deliveries} given to the group`)
report('every one is there once, in order, on every replica', faults)
await world.close()
