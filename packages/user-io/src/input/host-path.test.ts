// The settings that name files of a container.
import t from 'tap'
import { withHostPaths } from './host-path.ts'

t.test('each form of a path to keys means a file of the container', async (t) => {
  const asked: string[] = []
  const values = ['/keys', ' file:/keys', 'FILE:/keys', 'https://localhost/keys', '']
  const settings = values.map((it) => ['sasl.oauthbearer.jwks.endpoint.url', it] as const)
  const mapped = withHostPaths(settings, (path) => `/own-${asked.push(path)}`)
  t.same(asked, ['/keys', '/keys', '/keys'])
  t.match(
    mapped.map(([, value]) => value),
    [/own-1$/, /own-2$/, /own-3$/, ...values.slice(3)],
  )
})
