// A checkout and an installed package build the same image.
import { readFileSync } from 'node:fs'
import t from 'tap'
import { dockerfileOf } from './dockerfile.ts'

t.test("the checkout's Dockerfile ends with the package's steps", async (t) => {
  const file = readFileSync(new URL('../../../actorlog/docker/Dockerfile', import.meta.url), 'utf8')
  const lastStage = file.slice(file.lastIndexOf('FROM '))
  t.equal(lastStage.replace('--from=build /checkout/', ''), dockerfileOf('own'))
})
