// A worker that judges shapes. With edits, the harness has a planted bug: the hooks come before the code is loaded.
import { workerData } from 'piscina'
import type { Edit } from '../mutants/mutant.ts'
import { plant } from '../mutants/source-hooks.ts'
import type { JudgedShape, ShapeTask } from './judge-shape.ts'

const edits: readonly Edit[] = workerData ?? []
const countMissing = plant(edits)

const { judgeShape } = await import('./judge-shape.ts')
const missing = countMissing()
if (missing > 0) throw new Error(`the files of ${missing} edits were not loaded`)

export default function run(task: ShapeTask): Promise<JudgedShape> {
  return judgeShape(task)
}
