// Counts the messages that this thread's refs have been given, to show whether a user's function has sent any.

let count = 0

/** Called for each tell and ask, of any kind of ref. */
export function countSent(): void {
  // It stays a small integer, which V8 stores without an allocation.
  count = (count + 1) & 0xfff_ffff
}

/** Differs after a message was sent. */
export function sentCount(): number {
  return count
}
