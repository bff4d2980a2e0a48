// Loads scenarios from files: YAML and JSON are parsed; JavaScript is imported and must export one as its default.

import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { readScenario, type Scenario, type ScenarioWorkload } from '@actorlog/chaos/scenario'
import type { Subject } from '@actorlog/cluster-api/sim'
import type { Warn } from '@actorlog/user-io'
import { readTextFile, withoutJsonComments } from '@actorlog/user-io/input'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import {
  refusePasted,
  withMaskedPlaceholders,
  withoutYamlComments,
} from '../input/yaml-as-meant.ts'
import { feedValues } from './feed-file.ts'
import { scenarioFiller } from './scenario-variables.ts'

/** The subject defined in a file. */
export async function readSubject(path: string, warn: Warn): Promise<Subject> {
  if (!/\.[cm]?[jt]s$/.test(path)) {
    const text = withMaskedPlaceholders(readScenarioText(path))
    refusePasted(path, text)
    const fill = scenarioFiller(path, process.env, warn)
    const scenario = readScenario(text, fill)
    return withFeedValues(withModules(scenario, path), path, warn)
  }
  expectFile(path)
  const loaded = await moduleOf(path)
  if (typeof loaded.default === 'object' && loaded.default !== null)
    return loaded.default as Subject
  throw new CommandError(`${path} exports no scenario`, {
    code: 'NO_SCENARIO',
    exitCode: exitCodes.usage,
    why: ["it needs `export default scenario({ … })`, imported from 'actorlog/sim'"],
  })
}

async function moduleOf(path: string): Promise<{ default?: unknown }> {
  try {
    return await import(pathToFileURL(resolve(path)).href)
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause
    throw new CommandError(`${path} cannot be loaded: ${cause}`, {
      code: 'USAGE',
      exitCode: exitCodes.usage,
    })
  }
}

/** Resolves the paths of programs relative to the scenario's file. */
function withModules(scenario: Scenario, path: string): Scenario {
  if (!Array.isArray(scenario.workloads)) return scenario
  const from = pathToFileURL(resolve(path))
  const workloads = scenario.workloads.map((workload: ScenarioWorkload) => {
    const module = workload?.params?.['module']
    if (typeof module !== 'string') return workload
    return { ...workload, params: { ...workload.params, module: new URL(module, from).href } }
  })
  return { ...scenario, workloads }
}

/** Replaces the `file` of each feed, relative to the scenario's, by its lines. */
function withFeedValues(scenario: Scenario, path: string, warn: Warn): Scenario {
  if (!Array.isArray(scenario.workloads)) return scenario
  const workloads = scenario.workloads.map((workload: ScenarioWorkload) => {
    const { file, ...params } = workload?.params ?? {}
    const hasValues = 'value' in params || 'values' in params
    if (workload?.kind !== 'feed' || typeof file !== 'string' || hasValues) return workload
    const own = resolve(dirname(path), file)
    return {
      ...workload,
      params: { ...params, values: feedValues(readText(own), own, warn) },
    }
  })
  return { ...scenario, workloads }
}

/** The text of a scenario in YAML or JSON, without the comments of JSON. */
export function readScenarioText(path: string): string {
  expectFile(path)
  return withoutJsonComments(readTextFile(path, withoutYamlComments))
}

/** The text of a feed or a repro file. */
export function readText(path: string): string {
  expectFile(path)
  return readTextFile(path)
}

function expectFile(path: string): void {
  if (existsSync(path)) return
  throw new CommandError(`${path} does not exist`, {
    code: 'NO_FILE',
    exitCode: exitCodes.notFound,
  })
}
