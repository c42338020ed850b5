// Bills each order under a lease of 20 s, which is correct: after a crash, the lease expires.
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import pg from 'pg'
import { consumeOrders } from './consume-orders.mjs'

const url = process.env.DATABASE_URL

function withRedis() {
  const redis = new Redis(url)
  return {
    tryLease: (id) => redis.set(`lease:${id}`, 1, 'EX', 20, 'NX'),
    bill: (id) => redis.sadd('ledger', id),
  }
}

function withPostgres() {
  const db = new pg.Pool({ connectionString: url })
  const lease = `INSERT INTO leases VALUES ($1) ON CONFLICT (id) DO UPDATE SET at = now()
    WHERE leases.at < now() - interval '20 s'`
  return {
    tryLease: async (id) => (await db.query(lease, [id])).rowCount === 1,
    bill: (id) => db.query('INSERT INTO ledger VALUES ($1) ON CONFLICT DO NOTHING', [id]),
  }
}

const store = url.startsWith('redis') ? withRedis() : withPostgres()
await consumeOrders(async (id) => {
  while (!(await store.tryLease(id))) await sleep(1000)
  await store.bill(id)
})
