// A worker that judges shapes. With edits, the harness has a planted bug: the hooks come before the code is loaded.
import { register } from 'node:module'
import { workerData } from 'piscina'
import type { Edit } from '../mutants/mutant.ts'
import type { SourceHooksOptions } from '../mutants/source-hooks.ts'
import type { JudgedShape, ShapeTask } from './judge-shape.ts'

const edits: readonly Edit[] = workerData ?? []
const made = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
const data: SourceHooksOptions = { edits, made }
if (edits.length > 0) register('../mutants/source-hooks.ts', import.meta.url, { data })

const { judgeShape } = await import('./judge-shape.ts')
const missing = edits.length - Atomics.load(made, 0)
if (missing > 0) throw new Error(`the files of ${missing} edits were not loaded`)

export default function run(task: ShapeTask): Promise<JudgedShape> {
  return judgeShape(task)
}
