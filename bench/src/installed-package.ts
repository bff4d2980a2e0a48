// A project that has installed actorlog from its tarball, as users do, and kafkajs to compare it with.
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))
export const KAFKAJS = 'kafkajs@2.2.4'

/** What an import took in a new process, without Node's own start. */
export interface ImportCost {
  readonly ms: number
  readonly cpuMs: number
}

/** A folder with both packages in its `node_modules`. */
export class InstalledPackage {
  readonly #folder: string

  /** Packs and installs into `folder`, which it creates. */
  constructor(folder: string, morePackages: readonly string[] = []) {
    this.#folder = folder
    mkdirSync(folder)
    writeFileSync(join(folder, 'package.json'), '{ "private": true }')
    const tarball = npm(ROOT, 'pack', '--workspace=actorlog', `--pack-destination=${folder}`).trim()
    const flags = [
      '--no-audit',
      '--no-fund',
      '--prefer-offline',
      '--ignore-scripts',
      `--prefix=${folder}`,
    ]
    npm(folder, 'install', ...flags, join(folder, tarball), KAFKAJS, ...morePackages)
  }

  get folder(): string {
    return this.#folder
  }

  /** The file that `npx actorlog` runs. */
  get commandLine(): string {
    return join(this.#folder, 'node_modules/.bin/actorlog')
  }

  /** Writes a module into the project; returns its path. */
  write(name: string, text: string): string {
    const path = join(this.#folder, `${name}.mjs`)
    writeFileSync(path, text)
    return path
  }

  importCost(name: string): ImportCost {
    const program = this.write(
      `import-${name}`,
      `const [begun, cpu] = [performance.now(), process.cpuUsage()]
      await import(${JSON.stringify(name)})
      const [ms, { user, system }] = [performance.now() - begun, process.cpuUsage(cpu)]
      console.log(JSON.stringify({ ms, cpuMs: (user + system) / 1000 }))`,
    )
    return JSON.parse(execFileSync(execPath, [program], { encoding: 'utf8' }))
  }
}

function npm(cwd: string, ...words: readonly string[]): string {
  return execFileSync('npm', [...words, '--loglevel=error', '--foreground-scripts=false'], {
    cwd,
    encoding: 'utf8',
  })
}
