// The view for the clients of one listener, who must be told that listener's addresses.
import type { BrokerView } from './broker-view.ts'

/** `view`, live, with another `listenerName`. The first listener has the view itself. */
export function listenerView(view: BrokerView, listenerName: string): BrokerView {
  if (view.listenerName === listenerName) return view
  return new Proxy(view, {
    get(target, key) {
      if (key === 'listenerName') return listenerName
      const value: unknown = Reflect.get(target, key)
      // The view's methods read its private fields.
      return typeof value === 'function' ? value.bind(target) : value
    },
  })
}
