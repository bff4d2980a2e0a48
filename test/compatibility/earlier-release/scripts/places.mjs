// The folders in which a script runs. Each has a neighbor: another folder of the same user, which has started a cluster
// and written a record before.
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Its retention deletes an old record at once, so the file shows itself on data that it was not written for. */
const NAMED_FILE = `name: shop
topics: [{ name: from-file }]
properties: { log.retention.hours: 1, log.initial.task.delay.ms: 0, log.retention.check.interval.ms: 100 }
`

/** The neighbor is always the folder `shop`. Each function makes the folders, and returns that of the script. */
export const PLACES = {
  'plain folder': (root) => {
    write(root, { 'shop/package.json': '{}', 'other/package.json': '{}' })
    return 'other'
  },
  'second repository': (root) => {
    repository(join(root, 'shop'))
    repository(join(root, 'other'))
    return 'other'
  },
  'workspace package': (root) => {
    repository(join(root, 'shop'), { 'actorlog.config.yaml': NAMED_FILE, 'api/package.json': '{}' })
    return 'shop/api'
  },
  worktree: (root) => {
    repository(join(root, 'shop'), { 'actorlog.config.yaml': NAMED_FILE })
    git(join(root, 'shop'), 'worktree add ../fix')
    return 'fix'
  },
  submodule: (root) => {
    repository(join(root, 'shop'), { 'actorlog.config.yaml': NAMED_FILE })
    repository(join(root, 'library'))
    git(join(root, 'shop'), '-c protocol.file.allow=always submodule add ../library')
    return 'shop/library'
  },
}

export function write(folder, files) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}

function repository(folder, files = {}) {
  write(folder, { 'package.json': '{}', ...files })
  git(folder, 'init')
  git(folder, 'add .')
  git(folder, '-c user.name=test -c user.email=test@example.invalid commit --no-gpg-sign -m first')
}

function git(cwd, line) {
  execFileSync('git', line.split(' '), { cwd, stdio: 'pipe' })
}
