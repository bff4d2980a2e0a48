// The pages of the manual, and their code blocks.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, sources, workspaces } from '../style/repository.ts'

/** One fenced code block. */
export interface Block {
  readonly language: string
  readonly text: string
  /** What stands between this block and the one before it. */
  readonly before: string
}

/** One Markdown file. */
export interface Page {
  readonly path: string
  /** The text outside code blocks. */
  readonly prose: string
  readonly blocks: readonly Block[]
}

const FENCE = /^```(\w*)\n([\s\S]*?)^```$/gm

/** The READMEs, the changelog, the manual, GitHub's pages, and every page of every package. */
export function pages(): Page[] {
  const read = (path: string) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') })
  const files = [
    ...['README.md', 'CHANGELOG.md', 'packages/README.md'].map(read),
    ...sources('.github', '.md'),
    ...sources('docs', '.md'),
    ...sources('examples', 'README.md'),
    ...workspaces().flatMap(({ folder }) => sources(folder, '.md')),
  ]
  return files.map(({ path, text }) => {
    let end = 0
    const blocks = [...text.matchAll(FENCE)].map((match) => {
      const before = text.slice(end, match.index)
      end = match.index + match[0].length
      return { language: match[1] ?? '', text: match[2] ?? '', before }
    })
    return { path, prose: text.replace(FENCE, ''), blocks }
  })
}
