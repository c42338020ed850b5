// Loses a record between its two commands.
import { Redis } from 'ioredis'
import { consumeOrders } from './consume-orders.mjs'

const redis = new Redis(process.env.DATABASE_URL)

await consumeOrders(async (id) => {
  const added = await redis.sadd('seen', id)
  if (added === 1) await redis.rpush('ledger', id)
})
