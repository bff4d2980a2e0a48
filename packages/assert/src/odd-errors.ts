// For tests: what a user's code may throw, and what throws in turn when it is read or turned into text.

function refuse(): never {
  throw new Error('cannot be read')
}

function revokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  return proxy
}

const ODD_VALUES: Readonly<Record<string, () => unknown>> = {
  'an object without toString': () => ({ toString: 'no function' }),
  'an object without a prototype': () => Object.create(null),
  'a symbol': () => Symbol('odd'),
  'a revoked Proxy': revokedProxy,
  'a Proxy whose traps throw': () => new Proxy({}, new Proxy({}, { get: () => refuse })),
  'an object whose inspect throws': () => ({
    [Symbol.for('nodejs.util.inspect.custom')]: refuse,
    method: refuse,
  }),
}

function errorWith(describe: (error: Error) => PropertyDescriptor): Error {
  const error = new Error('odd')
  for (const key of ['stack', 'name', 'message', 'code', 'cause', 'errors', 'outcome', 'request'])
    Object.defineProperty(error, key, { ...describe(error), enumerable: true })
  return error
}

/** Each function makes one value to throw. */
export const ODD_ERRORS: Readonly<Record<string, () => unknown>> = {
  ...ODD_VALUES,
  ...Object.fromEntries(
    Object.entries(ODD_VALUES).map(([name, make]) => [
      `an error whose fields are ${name}`,
      () => errorWith(() => ({ value: make() })),
    ]),
  ),
  'an error whose getters throw': () => errorWith(() => ({ get: refuse })),
  'an error whose fields are itself': () => errorWith((error) => ({ value: error })),
  'a Proxy of an error whose reads throw': () => new Proxy(new Error('odd'), { get: refuse }),
  undefined: () => undefined,
  null: () => null,
}

/** Throws the value of that name. */
export function throwOdd(name: string): never {
  throw ODD_ERRORS[name]?.()
}
