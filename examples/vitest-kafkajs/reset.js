import { beforeEach } from 'vitest'

async function call(method, path) {
  const headers = { authorization: `Bearer ${process.env.ACTORLOG_TOKEN}` }
  const response = await fetch(`${process.env.ACTORLOG_URL}${path}`, { method, headers })
  if (!response.ok) throw new Error(await response.text())
  return await response.text()
}

beforeEach(async ({ onTestFailed }) => {
  await call('POST', '/v1/reset')
  onTestFailed(async ({ task }) => {
    task.result.errors[0].message += `\n${await call('GET', '/v1/facts?format=text&history=end')}`
  })
})
