// What to type in place of a command of Docker Compose that has another name here.

interface ComposeHint {
  readonly why: string
  readonly tries: readonly string[]
}

/** By Compose's word. */
export const composeHints: ReadonlyMap<string, ComposeHint> = new Map([
  [
    'up',
    {
      why: "Compose's up is called start here; -d runs the cluster in the background",
      tries: ['actorlog start', 'actorlog start -d --if-not-running'],
    },
  ],
  [
    'down',
    {
      why: "Compose's down is called stop here; purge then deletes the data, as down -v does",
      tries: ['actorlog stop'],
    },
  ],
  [
    'ps',
    {
      why: "Compose's ps is called status here; --all lists every cluster",
      tries: ['actorlog status', 'actorlog status --all'],
    },
  ],
])
