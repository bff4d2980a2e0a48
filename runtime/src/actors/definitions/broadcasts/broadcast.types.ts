// The types of broadcasts and of actors by key; this file is only compiled.
import { expectTypeOf } from 'expect-type'
import { actor, broadcast, PlainSystem, type RefOf } from '../../index.ts'

const chat = broadcast<{ said(text: string): void }>('chat', ['said'])
// @ts-expect-error: the type has no such message.
broadcast<{ said(text: string): void }>('chat', ['left'])

const listener = actor('listener', {
  strict: true,
  start() {
    this.subscribe(chat, 'lobby')
  },
  on: { said: (_, text: string) => text.length },
})

actor('deaf', {
  strict: true,
  start() {
    // @ts-expect-error: its handler takes a number.
    this.subscribe(chat)
  },
  on: { said: (_, count: number) => count },
})

const needsInput = actor('sized', { state: (size: number) => ({ size }), on: {} })

await using system = await PlainSystem.start()
expectTypeOf(system.actor(listener, 'ada')).toEqualTypeOf<RefOf<typeof listener>>()
// @ts-expect-error: an actor by key gets no input.
system.actor(needsInput, 'a')
expectTypeOf(system.publish(chat).said).toEqualTypeOf<(text: string) => Promise<void>>()
const untyped = system.publish(broadcast('news', ['hear']))
await untyped.hear(1, 'any')
// @ts-expect-error: the broadcast has no such message.
await untyped.said('hello')
