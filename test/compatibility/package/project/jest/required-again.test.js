// A test file that imports a helper at its top, and requires its program anew after each reset.
const { withSystem } = require('actorlog/test')

beforeEach(() => jest.resetModules())

async function expectRefusal() {
  const { RefusalError, entity } = require('actorlog/actors')
  const door = entity('door', {
    on: {
      open() {
        throw new RefusalError('locked')
      },
    },
  })
  await withSystem({ run: [door] }, async ({ system }) => {
    await expect(system.entity(door, 'a').ask.open()).rejects.toBeInstanceOf(RefusalError)
  })()
}

test.each(['first', 'second'])('the %s copy knows its own errors', () => expectRefusal(), 60_000)

test('a copy that is required after a late load is whole', async () => {
  await withSystem({}, ({ advance }) => advance('1s'))()
  await expectRefusal()
}, 60_000)
