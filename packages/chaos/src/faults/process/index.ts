// P: faults of broker processes.
import type { AnyFaultKind } from '../fault.ts'
import { kill } from './p01-kill.ts'
import { powerFailure } from './p02-power-failure.ts'
import { stop } from './p03-stop.ts'
import { restart } from './p04-restart.ts'
import { crashLoop } from './p05-crash-loop.ts'
import { crashInStart } from './p06-crash-in-start.ts'
import { pause } from './p07-pause.ts'
import { stutter } from './p08-stutter.ts'
import { slow } from './p09-slow.ts'
import { stallActor } from './p10-stall-actor.ts'
import { crashActor } from './p11-crash-actor.ts'
import { crashAtWrite } from './p12-crash-at-write.ts'
import { wipe } from './p13-wipe.ts'
import { staleDisk } from './p14-stale-disk.ts'
import { rollingRestart } from './p16-rolling-restart.ts'
import { correlatedCrash } from './p18-correlated-crash.ts'
import { skippedMarkers } from './p19-skipped-markers.ts'

export const processFaults: readonly AnyFaultKind[] = [
  kill,
  powerFailure,
  stop,
  restart,
  crashLoop,
  crashInStart,
  pause,
  stutter,
  slow,
  stallActor,
  crashActor,
  crashAtWrite,
  wipe,
  staleDisk,
  rollingRestart,
  correlatedCrash,
  skippedMarkers,
]
