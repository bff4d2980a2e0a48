// Threads that judge shapes, one at a time on each.
import { Piscina } from 'piscina'
import type { Edit } from '../mutants/mutant.ts'
import type { JudgedShape, ShapeTask } from './judge-shape.ts'

/** With `edits`, the harness has a planted bug. */
export function shapePool(
  threads: number,
  edits: readonly Edit[] = [],
): Piscina<ShapeTask, JudgedShape> {
  const filename = new URL('./shape-thread.ts', import.meta.url).href
  return new Piscina({ filename, minThreads: threads, maxThreads: threads, workerData: edits })
}
