// Commits the offset of an order before its invoice is stored.
import pg from 'pg'
import { consume, isFixed } from './consume.mjs'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
pool.on('error', console.error)
await pool.query('create table if not exists invoices (order_id text primary key)')

await consume(async ({ id }, commit) => {
  if (!isFixed) await commit()
  await pool.query('insert into invoices values ($1) on conflict do nothing', [id])
  if (isFixed) await commit()
})
