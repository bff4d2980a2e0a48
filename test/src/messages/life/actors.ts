// The actors of a program about life. This is a user's code: it runs unchanged on real and on virtual threads.
import {
  type ActorContext,
  type ActorDefinition,
  actor,
  type Ref,
  type ServiceDefinition,
  service,
} from '@actorlog/runtime/actors'
import { entriesOf, note } from '../account.ts'
import { block, wait } from '../performer.ts'
import type { Role } from './plan.ts'

/** The input of a role's actor. */
export interface RoleInput {
  readonly account: SharedArrayBuffer
  readonly role: Role
  readonly store: Ref
}

interface State extends RoleInput {
  /** The place of its start in the account. */
  instance: number
  isStashing: boolean
  /** What each client has written, in order. */
  readonly written: number[][]
  readonly replies: (() => void)[]
}

interface Connection {
  lose?: () => void
}

const BLOCK_MS = 30_000
const PACE_MS = 100
const never = (): Promise<never> => new Promise(() => {})

/** It cannot be opened while the shared count of outages is above 0. */
export const Database: ServiceDefinition<Connection, Int32Array> = service('database', {
  open(outages: Int32Array): Connection {
    if (Atomics.load(outages, 0) > 0) throw new Error('as planned')
    return {}
  },
  watch(connection, broken) {
    connection.lose = broken
  },
})

function write({ written }: State, client: number, item: number): void {
  written[client] ??= []
  written[client].push(item)
}

async function stop(this: ActorContext, { account, role, store, instance }: State): Promise<void> {
  const { hook, hookMs } = role
  note(account, { type: 'stopBegan', instance })
  const isClosing = (): boolean =>
    entriesOf(account).some((entry) => entry.type === 'phase' && entry.phase === 'closing')
  if (hook === 'hang' && this.parent === undefined && isClosing()) await never()
  if (hookMs > 0) await wait(hookMs)
  if (hook === 'tell' || hook === 'ask') await store[hook].save(instance)
  note(account, { type: 'stopEnded', instance })
  if (hook === 'throw') throw new Error('as planned')
}

function define(
  name: string,
  { hasHook = false, usesService = false },
): ActorDefinition<unknown, RoleInput> {
  return actor(name, {
    module: import.meta.url,
    services: usesService ? [Database] : [],
    state: (input: RoleInput): State => ({
      ...input,
      instance: -1,
      isStashing: false,
      written: [],
      replies: [],
    }),
    start(state) {
      const { account, role, store } = state
      state.instance = note(account, {
        type: 'instance',
        actor: this.id,
        worker: this.worker,
        hasHook,
      })
      if (role.hasChild && this.parent === undefined)
        this.spawn(hooked, `${this.id} child`, { input: { account, role, store } })
    },
    ...(hasHook && { stop }),
    on: {
      take: ({ written }) => written.splice(0),
      write(state, client: number, item: number) {
        return state.isStashing ? this.stash() : write(state, client, item)
      },
      beginStashing(state, endsAfterMs?: number) {
        state.isStashing = true
        if (endsAfterMs !== undefined) this.after(endsAfterMs, 'endStashing')
      },
      endStashing(state) {
        note(state.account, { type: 'unstashed', actor: this.id })
        state.isStashing = false
        this.unstash()
      },
      writeLater(state, client: number, item: number) {
        return this.defer(({ resolve }) => {
          write(state, client, item)
          setTimeout(resolve, 3)
        })
      },
      /** The last of `total` asks answers them all, the latest first. */
      gather({ replies }, item: number, total: number) {
        return this.defer<number>(({ resolve }) => {
          if (replies.unshift(() => resolve(item)) === total)
            for (const reply of replies.splice(0)) reply()
        })
      },
      async *items(_, count: number) {
        for (let item = 0; item < count; item++) yield item
      },
      /** Each timer sets the next, beside a timer that it cancels. */
      countByTimers(state, client: number, item: number, count: number) {
        write(state, client, item)
        this.after(0, 'write', client, -1).cancel()
        if (item + 1 < count) this.after(item % 2, 'countByTimers', client, item + 1, count)
      },
      loseConnection() {
        this.service(Database).lose?.()
      },
      fail() {
        throw new Error('as planned')
      },
      exit: () => process.exit(1),

      // ---- the work that is open at the close ----
      finish({ account }, id: number) {
        note(account, { type: 'ended', id, how: 'returned' })
      },
      sleep: (_, ms: number) => wait(ms),
      tick() {},
      beginTicking() {
        this.every(PACE_MS, 'tick')
      },
      stashForEver() {
        return this.stash()
      },
      deferReply() {
        return this.defer(() => {})
      },
      deferPromise() {
        return this.defer(never())
      },
      hang: never,
      async *endlessItems() {
        for (;;) yield await wait(PACE_MS)
      },
      async tellSelf() {
        await wait(PACE_MS)
        await this.self.tell.tellSelf()
      },
      block({ account }) {
        note(account, { type: 'blocked', worker: this.worker })
        block(account, BLOCK_MS)
      },
    },
  })
}

export const plain: ActorDefinition<unknown, RoleInput> = define('plain', {})
export const hooked: ActorDefinition<unknown, RoleInput> = define('hooked', { hasHook: true })
export const plainUser: ActorDefinition<unknown, RoleInput> = define('plainUser', {
  usesService: true,
})
export const hookedUser: ActorDefinition<unknown, RoleInput> = define('hookedUser', {
  hasHook: true,
  usesService: true,
})

function defineStore(name: string, hooks: object): ActorDefinition<unknown, SharedArrayBuffer> {
  return actor(name, {
    module: import.meta.url,
    state: (account: SharedArrayBuffer) => ({ account }),
    on: { save: ({ account }, instance: number) => note(account, { type: 'saved', instance }) },
    ...hooks,
  })
}

/** Takes what the hooks `stop` send. */
export const store: ActorDefinition<unknown, SharedArrayBuffer> = defineStore('store', {})
export const hookedStore: ActorDefinition<unknown, SharedArrayBuffer> = defineStore('hookedStore', {
  stop() {},
})
