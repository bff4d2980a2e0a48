// npm run jar [-- FOLDER]: builds the artifacts of packages/java into the local Maven repository, or into a folder with
// that layout. `actorlog` has the classes, and `actorlog-PLATFORM` has Node and the program for this machine.
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { argv, env, stdout } from 'node:process'
import { CARRIES_LIBATOMIC, nodeFiles, PLATFORM } from './node-files.mjs'
import { fail, outputOf } from './packaging-steps.mjs'
import { programFiles } from './program-files.mjs'
import { MAIN, ROOT, readManifest } from './workspaces.mjs'

const GROUP = 'actorlog'
const SOURCE = join(ROOT, 'packages/java')
/** The wheel's build takes the same release. */
const PATCHELF = /patchelf==[\d.]+/.exec(
  readFileSync(join(ROOT, 'packages/python/pyproject.toml'), 'utf8'),
)[0]

const [folder, extra] = argv.slice(2)
if (extra !== undefined || folder?.startsWith('-')) fail('usage: npm run jar [-- FOLDER]')
const { version } = readManifest(MAIN)
const work = mkdtempSync(join(tmpdir(), 'actorlog-jar-'))
process.on('exit', () => rmSync(work, { recursive: true, force: true }))

run('mvn', '-B', '-q', '-f', SOURCE, `-Dtarget=${work}`, 'compile', 'help:evaluate')
const repository =
  folder === undefined
    ? readFileSync(join(work, 'local-repository'), 'utf8').trim()
    : resolve(env.INIT_CWD ?? '', folder)
writeArtifact(`actorlog-${PLATFORM}`, await platformResources(), [])
writeFileSync(join(work, 'classes/actorlog/version.txt'), version)
// Machines of several platforms may build into one folder.
const platforms = readdirSync(join(repository, GROUP)).filter(
  (name) => name.startsWith('actorlog-') && existsSync(`${pathOf(name)}.jar`),
)
writeArtifact('actorlog', join(work, 'classes'), platforms)
run('jar', 'cf', `${pathOf('actorlog')}-sources.jar`, '-C', join(SOURCE, 'src/main/java'), '.')
stdout.write(`${GROUP}:actorlog:${version} is in ${repository}, with ${platforms.join(', ')}\n`)

/** Returns a folder with the archive and the index that Installation.java reads. */
async function platformResources() {
  const [program, resources] = [join(work, 'program'), join(work, 'resources')]
  const files = { ...carriedNode(), ...(await programFiles()) }
  for (const [source, target] of Object.entries(files))
    cpSync(source, join(program, target), { recursive: true })
  const name = join(resources, 'actorlog', `${PLATFORM}-${version}`)
  mkdirSync(join(resources, 'actorlog'), { recursive: true })
  writeFileSync(`${name}.txt`, indexOf(program))
  run('jar', 'cfM', `${name}.zip`, '-C', program, '.')
  for (const file of readdirSync(program).filter((each) => /^(LICENSE|NOTICE)/.test(each)))
    cpSync(join(program, file), join(resources, 'META-INF', file))
  return resources
}

/** PyPI has patchelf, so the build needs no root. */
function carriedNode() {
  if (CARRIES_LIBATOMIC)
    run('python3', '-m', 'pip', 'install', '-q', '--only-binary=:all:', '--target=tools', PATCHELF)
  return nodeFiles(work, join(work, 'tools/bin/patchelf'))
}

/** The digest keeps two builds of one version apart in the cache. */
function indexOf(program) {
  const digest = createHash('sha256')
  const lines = []
  for (const path of readdirSync(program, { recursive: true }).sort()) {
    if (!statSync(join(program, path)).isFile()) continue
    const bytes = readFileSync(join(program, path))
    lines.push(`${bytes.length} ${path.replaceAll('\\', '/')}`)
    digest.update(lines.at(-1)).update(bytes)
  }
  return [digest.digest('hex').slice(0, 16), ...lines].join('\n')
}

function writeArtifact(artifact, contents, dependencies) {
  const idOf = (name) =>
    `<groupId>${GROUP}</groupId><artifactId>${name}</artifactId><version>${version}</version>`
  const pom = [
    '<project xmlns="http://maven.apache.org/POM/4.0.0">',
    '  <modelVersion>4.0.0</modelVersion>',
    `  ${idOf(artifact)}`,
    '  <licenses><license><name>Apache-2.0</name></license></licenses>',
    '  <dependencies>',
    ...dependencies.map((it) => `    <dependency>${idOf(it)}<scope>runtime</scope></dependency>`),
    '  </dependencies>',
    '</project>\n',
  ]
  const path = pathOf(artifact)
  mkdirSync(join(path, '..'), { recursive: true })
  cpSync(join(ROOT, 'LICENSE'), join(contents, 'META-INF/LICENSE'))
  run('jar', 'cf0', `${path}.jar`, '-C', contents, '.')
  writeFileSync(`${path}.pom`, pom.join('\n'))
  // Maven warns of a repository without checksums.
  for (const file of [`${path}.jar`, `${path}.pom`])
    writeFileSync(`${file}.sha1`, createHash('sha1').update(readFileSync(file)).digest('hex'))
}

/** Without the file's extension. */
function pathOf(artifact) {
  return join(repository, GROUP, artifact, version, `${artifact}-${version}`)
}

function run(program, ...words) {
  return outputOf(work, program, ...words)
}
