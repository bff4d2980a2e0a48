// The key of a child on another thread: its ordinary key, `@`, its parent's thread and its own. So a thread that does
// not know such a key can ask the parent's thread, and a child that moves to another thread gets another ref.

/** `repeat` tells the child from an earlier one whose end has not been heard yet. It is 0 otherwise. */
export function placedKey(
  key: string,
  parentThread: number,
  thread: number,
  repeat: number,
): string {
  return `${key}@${parentThread}.${thread}.${repeat}`
}

export function parentThreadOf(key: string): number {
  return Number.parseInt(key.slice(key.lastIndexOf('@') + 1), 10)
}
