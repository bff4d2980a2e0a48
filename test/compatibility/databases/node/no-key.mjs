// Charges each order through an HTTP API, without an Idempotency-Key.
import { consume, isFixed } from './consume.mjs'

await consume(async ({ id, amount }, commit) => {
  const response = await fetch(`${process.env.PAYMENTS_URL}/charges`, {
    method: 'POST',
    headers: isFixed ? { 'idempotency-key': id } : {},
    body: JSON.stringify({ order: id, amount }),
  })
  if (!response.ok) throw new Error(await response.text())
  await commit()
})
