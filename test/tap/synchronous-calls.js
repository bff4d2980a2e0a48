// `t.doesNotThrow` would pass an asynchronous function, such as one that checks a property, before it has done anything.
import { Assertions } from '@tapjs/asserts'

const { doesNotThrow } = Assertions.prototype

Assertions.prototype.doesNotThrow = function (call, ...rest) {
  const synchronous = () => {
    if (typeof call()?.then === 'function')
      throw new TypeError('t.doesNotThrow awaits no promise: use `await t.resolves`')
  }
  return doesNotThrow.call(this, synchronous, ...rest)
}
