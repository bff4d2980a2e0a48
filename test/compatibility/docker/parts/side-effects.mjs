// Runs each script with and without `exec --docker`, and compares what it prints and leaves behind.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { attempt, check, inspect, quoted, sh } from '../commands.mjs'
import { SCRIPTS } from '../side-effects/scripts.mjs'

const LEFT = `docker ps -a --format '{{.Names}} {{.State}}' | sort; docker network ls --format '{{.Name}}'
  docker images --format '{{.Repository}}:{{.Tag}}' | grep -v -e ^actorlog -e '<none>' | sort`
const CLEAR = `docker ps -aq | xargs -r docker rm -fv; docker network prune -f; docker volume prune -f
  docker rmi -f mine mine:2 $REMOTE`

const bash = (script) =>
  `bash -c ${quoted(`exec 2>&1; compose() { docker-compose --progress quiet "$@"; }\n${script}`)}`
const direct = (script = '') => attempt(bash(script)).stdout

/** Each id becomes the number of its first appearance, so a container that is made again shows. */
function withNumberedIds(text) {
  const ids = []
  // The stand-in for Node's image has this label, and so has each image that is built on it.
  return text
    .replace(/ stand-in:node_image-\w+|stand-in:node_image-\w+ ?/g, '')
    .replace(/\b[0-9a-f]{12}(?:[0-9a-f]{52})?\b/g, (id) => {
      if (!ids.includes(id.slice(0, 12))) ids.push(id.slice(0, 12))
      return `#${ids.indexOf(id.slice(0, 12))}`
    })
}

function outcomeOf({ before, script, after }, prefix) {
  const first = direct(before)
  const { stdout, stderr, status } = attempt(`${prefix} ${bash(script)}`)
  const last = direct(`${LEFT}\n${after ?? ''}`)
  const replaced = sh(`docker ps -a --format '{{.Names}}' | sort`)
    .split('\n')
    .filter((name) => name && inspect(name).Config.Image.startsWith('actorlog'))
  direct(CLEAR)
  const text = withNumberedIds(`${first}-- script\n${stdout}status ${status}\n-- left\n${last}`)
  return { lines: text.split('\n'), replaced, stderr }
}

const registry = spawn('node', [
  fileURLToPath(new URL('../side-effects/registry.mjs', import.meta.url)),
])
const address = String(await once(registry.stdout, 'data')).trim()
process.env.REMOTE = `${address}/apache/kafka:4.0.0`
process.env.KAFKA = 'confluentinc/cp-kafka:7.5.0'
// Like a pulled image, it has no parent.
sh(`id=$(docker create node:26-slim)
  docker export $id | docker import -c 'VOLUME /var/lib/kafka/data' -c 'CMD ["sleep", "1d"]' - $KAFKA; docker rm $id`)

for (const [name, each] of Object.entries(SCRIPTS))
  await check(name, () => {
    writeFileSync('compose.yaml', JSON.stringify({ name: 'shop', services: each.services }))
    const [without, proxied] = ['', 'actorlog exec --docker --'].map((it) => outcomeOf(each, it))
    assert(without.lines.includes('status 0'), without.lines.join('\n'))
    assert.deepEqual(proxied.lines, without.lines)
    assert.deepEqual(proxied.replaced, each.replaced ?? [])
    if (each.says) assert.match(proxied.stderr, each.says)
  })

sh('docker rmi $KAFKA')
registry.kill()
