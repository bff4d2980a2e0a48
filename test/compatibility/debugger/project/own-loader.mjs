// A loader that actorlog does not know, for `node --import`.
import { registerHooks } from 'node:module'
import { load } from './own-hooks.mjs'

registerHooks({ load })
