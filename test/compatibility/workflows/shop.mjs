// Takes the place of the example's shop.ts: each call is a request to the mock at SHOP_URL.
function call(action) {
  return async (cart, key, signal) => {
    const body = JSON.stringify({ action, id: cart.id, key, pid: process.pid, sentAt: Date.now() })
    const response = await fetch(process.env.SHOP_URL, { method: 'POST', body, signal })
    const text = await response.text()
    if (!response.ok) throw new Error(text)
    return text
  }
}

const actions = ['check', 'reserve', 'charge', 'ship', 'refund', 'release']
export const shop = Object.fromEntries(actions.map((action) => [action, call(action)]))
