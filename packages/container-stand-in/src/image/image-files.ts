// The scripts that actorlog's image has at the paths of Kafka's images. Most of them call `actorlog __image`.
import { posix } from 'node:path'
import {
  IMAGE_HOME,
  JAVA_PROGRAMS,
  OTHER_PROGRAMS,
  REFUSALS_FOLDER,
} from '../decisions/image-layout.ts'
import { KAFKA_KINDS } from '../decisions/images.ts'

/** Where Kafka's scripts are. */
export const SCRIPT_FOLDERS: readonly string[] = [
  '/usr/bin',
  ...KAFKA_KINDS.flatMap(({ folders }) => folders.filter((it) => it.endsWith('/bin'))),
]

/** Every user may write to these, since the container may run under any id. */
export const OPEN_FOLDERS: readonly string[] = [
  IMAGE_HOME,
  ...KAFKA_KINDS.flatMap((kind) => [
    ...kind.folders,
    ...kind.dataFolders,
    ...[kind.command, ...kind.propertiesFiles].map((it) => posix.dirname(it)),
    kind.workingDir,
  ]).filter((it) => it !== '/' && !SCRIPT_FOLDERS.includes(it)),
]

const DAEMON = 'if [[ $1 == -daemon ]]; then shift; "$0" "$@" & exit; fi'

/** The module for Node waits until this port is open. */
const ZOOKEEPER_PORT = `echo 'actorlog needs no ZooKeeper, and only opens its port'
[[ -r $1 && $(<"$1") =~ clientPort=([0-9]+) ]]
exec node -e "net.createServer((it) => it.destroy()).listen(\${BASH_REMATCH[1]:-2181}, '0.0.0.0')"`

const NETCAT = `wait=10 is_scan= is_verbose= operands=()
while (($# > 0)); do
  OPTIND=1
  while getopts :zvn4w: flag; do
    case $flag in
      z) is_scan=1 ;;
      v) is_verbose=1 ;;
      w) wait=$OPTARG ;;
      n | 4) ;;
      *) exec actorlog __image refuse "nc -$OPTARG" ;;
    esac
  done
  shift $((OPTIND - 1))
  if (($# > 0)); then operands+=("$1") && shift; fi
done
[[ $is_scan && \${#operands[@]} == 2 ]] || exec actorlog __image refuse 'nc other than nc -z HOST PORT'
if timeout "$wait" bash -c ': <>"/dev/tcp/$0/$1"' "\${operands[@]}" 2>/dev/null; then result=succeeded; else result=failed; fi
[[ -z $is_verbose ]] || echo "Connection to \${operands[*]} $result" >&2
[[ $result == succeeded ]]`

/** The text of each script, by its path. `commands` are those of actorlog. */
export function imageScripts(commands: readonly string[]): Map<string, string> {
  const own = (...words: string[]): string => `exec actorlog __image ${words.join(' ')} "$@"`
  const programs = {
    ...Object.fromEntries(JAVA_PROGRAMS.map((name) => [name, own('refuse', name)])),
    'kafka-storage': own('kafka-storage'),
    'kafka-server-start': `${DAEMON}\n${own('kafka-server-start')}`,
    'kafka-server-stop': 'exec actorlog stop',
    'zookeeper-server-start': `${DAEMON}\n${ZOOKEEPER_PORT}`,
  }
  const scripts = new Map([
    ['/usr/local/bin/actorlog-entrypoint', entrypointOf(commands)],
    ['/usr/bin/cub', own('cub')],
    ['/usr/bin/nc', NETCAT],
  ])
  for (const name of OTHER_PROGRAMS) scripts.set(`${REFUSALS_FOLDER}/${name}`, own('refuse', name))
  for (const folder of SCRIPT_FOLDERS)
    for (const [name, text] of Object.entries(programs))
      scripts.set(`${folder}/${name}`, text).set(`${folder}/${name}.sh`, text)
  for (const { command, scripts: paths, propertiesFiles } of KAFKA_KINDS) {
    const [launch] = paths.launches
    // The modules append lines to these steps, for example to add a SCRAM user.
    scripts.set(command, ['set -e', ...paths.steps, `exec ${launch}`].join('\n'))
    for (const path of [...paths.steps, ...paths.sourced]) scripts.set(path, '')
    for (const path of paths.entrypoints) scripts.set(path, 'exec "$@"')
    for (const path of paths.launches)
      scripts.set(path, own('launch', propertiesFiles.join(posix.delimiter)))
  }
  return new Map([...scripts].map(([path, text]) => [path, `#!/bin/bash\n${text}\n`]))
}

/** A container's command is actorlog's, unless it begins with another program, as in `bash -c 'kafka-topics …'`. */
function entrypointOf(commands: readonly string[]): string {
  return `case \${1:-} in
  ${commands.join(' | ')} | help | -* | '') ;;
  */*) exec "$@" ;;
  *) if type -P "$1" >/dev/null; then exec "$@"; fi ;;
esac
exec actorlog "$@"`
}
