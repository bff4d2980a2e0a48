// Tells the codecs of this process that a registry of this process has lost its schemas. Codecs usually outlive a test,
// and would go on writing ids that name nothing, or another schema.

/** What a registry holds, until it is emptied or closed. */
export interface RegistryContent {
  isGone: boolean
}

/** By port, since a host has several names. Taking another host's registry for ours costs only a lookup. */
const contents = new Map<string, RegistryContent>()

export function contentOf(url: string): RegistryContent {
  const { port } = new URL(url)
  const content = contents.get(port) ?? { isGone: false }
  contents.set(port, content)
  return content
}

export function forgetContent(url: string): void {
  contentOf(url).isGone = true
  contents.delete(new URL(url).port)
}
