// A loader that actorlog does not know, for `node --import`.
import { register } from 'node:module'

register('./own-hooks.mjs', import.meta.url)
