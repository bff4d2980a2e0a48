// What a container can read of the host.
import { join } from 'node:path'
import t from 'tap'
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
    const files = new ContainerFiles(join(root, 'own'), [
      { source: join(root, 'mount'), target: '/m' },
    ])
    t.equal(String(files.read('/m/inner')), 'a')
    t.equal(files.read('/m/outer'), undefined)
  },
)
