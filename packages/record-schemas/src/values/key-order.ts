// An object lists keys such as `10` first, and sorted. So the order that such keys had in a record, or in the JSON that
// a person has written, is kept beside the object.

const orders = new WeakMap<object, Set<string>>()

/** Whether an object may move the key. */
export function mayMove(key: string): boolean {
  const code = key.charCodeAt(0)
  return code >= 0x30 && code <= 0x39
}

/** Called before each key is set. */
export function noteKey(fields: object, key: string): void {
  const order = orders.get(fields) ?? (mayMove(key) ? new Set(Object.keys(fields)) : undefined)
  if (order !== undefined) orders.set(fields, order.add(key))
}

/** The object as `for…in` and `JSON.stringify` must see it. */
export function inKeyOrder<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value
  const order = orders.get(value)
  if (order === undefined) return value
  return new Proxy(value, { ownKeys: (it) => [...new Set([...order, ...Reflect.ownKeys(it)])] })
}

/** As `JSON.stringify`, for a value of the form `json`. */
export function jsonInKeyOrder(value: unknown): string {
  return JSON.stringify(value, (_, it: unknown) => inKeyOrder(it))
}
