// Builds the image on a base whose npm has no cache. The engine has no route out.
import assert from 'node:assert/strict'
import { check, sh } from '../commands.mjs'

await check('the installed package and the base image are enough', () => {
  sh(`docker tag node:26-slim with-cache
    printf 'FROM with-cache\nRUN rm -r /root/.npm /root/.npmrc' | docker build -q -t node:26-slim -`)
  try {
    sh('actorlog generate image --tag offline')
    assert.equal(sh('docker run --rm offline --version'), sh('actorlog --version'))
    const load = `for (const name of ['snappy', 'lz4-napi', '@lmdb/lmdb-linux-x64/node.napi.glibc.node']) require(name)`
    sh(`docker run --rm -w /usr/local/lib/node_modules/actorlog offline node -e "${load}"`)
    sh('docker rmi offline')
  } finally {
    sh('docker tag with-cache node:26-slim; docker rmi with-cache')
  }
})
