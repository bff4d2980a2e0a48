// A start mends a copy of the program that was damaged.

import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'
import { copyProgram } from './program-copy.ts'

t.test('a copy that lacks a file, or a part of one, is made again', async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const installed = join(home.folder, 'package/bundle')
  mkdirSync(join(installed, 'web'), { recursive: true })
  writeFileSync(join(installed, 'build.json'), '{"hash":"abc","dependencies":[]}')
  writeFileSync(join(installed, 'web/page.js'), 'the whole code')
  const copied = () => copyProgram({ ACTORLOG_HOME: home.folder }, installed, t.fail).copy ?? ''
  const copy = copied()
  const page = join(copy, 'web/page.js')
  const { ino } = statSync(page)
  t.equal(statSync(join(copied(), 'web/page.js')).ino, ino, 'a whole copy is kept')
  for (const damage of [
    () => rmSync(page),
    () => writeFileSync(page, 'the'),
    () => rmSync(join(copy, 'web'), { recursive: true }),
    () => [page, join(copy, 'complete')].map((path) => writeFileSync(path, '')),
  ]) {
    damage()
    t.equal(copied(), copy)
    t.equal(readFileSync(page, 'utf8'), 'the whole code')
    t.equal(readdirSync(join(home.folder, 'programs')).length, 1)
  }
})
