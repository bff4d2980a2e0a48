// Prints what a reader of the README and then of getting-started.md types, one command on each line. A program of the
// pages is saved in the folder that the argument names, and becomes the commands that copy it from there and run it.
// A program that another block names is only copied.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { argv } from 'node:process'
import { pages } from '../../src/docs/pages.ts'
import { FILE } from '../../src/docs/project.ts'

const programs = argv[2]

function commandsOf({ language, text, before }, _, blocks) {
  const lines = text.trimEnd().split('\n')
  if (language === 'sh') return lines
  if (language === 'console') {
    const commands = lines.flatMap((line) => /^\$ (.*)/.exec(line)?.[1] ?? [])
    const code = /<!-- run, exit (\d+) -->\s*$/.exec(before)?.[1]
    return code === undefined ? commands : commands.with(-1, `${commands.at(-1)}; [ $? = ${code} ]`)
  }
  if (language === 'text') return []
  const name = FILE.exec(text)?.[1]
  if (name === undefined) throw new Error(`this block is neither commands nor a program:\n${text}`)
  writeFileSync(join(programs, name), text)
  const isUsed = blocks.some((other) => other.text.includes(`./${name}`))
  return [`cp "$programs/${name}" .${isUsed ? '' : ` && node ${name}`}`]
}

for (const path of ['README.md', 'docs/getting-started.md']) {
  const { blocks } = pages().find((page) => page.path === path)
  console.log(blocks.flatMap(commandsOf).join('\n'))
}
