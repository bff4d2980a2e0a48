// What a container can read of the host.

import { join } from 'node:path'
import t from 'tap'
import { ByteQuota } from './byte-quota.ts'
import { ContainerFiles } from './files.ts'

t.test(
  'a link does not lead out of a mount',
  { skip: process.platform === 'win32' && 'links need a privilege' },
  async (t) => {
    const link = (target: string) => t.fixture('symlink', target)
    const root = t.testdir({
      other: 'b',
      mount: { file: 'a', inner: link('file'), outer: link('../other') },
    })
    const files = new ContainerFiles(
      join(root, 'own'),
      [{ source: join(root, 'mount'), target: '/m' }],
      [],
      new ByteQuota(),
    )
    t.equal(String(files.read('/m/inner')), 'a')
    t.equal(files.read('/m/outer'), undefined)
  },
)

t.test('containers share one quota, and a removed container frees its part', async (t) => {
  const root = t.testdir()
  const quota = new ByteQuota()
  quota.add(2 ** 28 - 5)
  const first = new ContainerFiles(join(root, 'a'), [], [], quota)
  const second = new ContainerFiles(join(root, 'b'), [], [], quota)
  first.write('/a', 'abc', 'replace')
  t.throws(() => second.write('/a', 'abc', 'replace'), /268435456 bytes of files and uploads/)
  first.remove()
  second.write('/a', 'abc', 'replace')
  t.throws(
    () => second.write('/a', Buffer.alloc(2 ** 26), 'append'),
    /67108864 bytes of files in a/,
  )
})
