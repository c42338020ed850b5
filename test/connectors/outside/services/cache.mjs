// Stores each order for 2 s, which is shorter than any run.
import { Redis } from 'ioredis'
import { consumeOrders } from './consume-orders.mjs'

const redis = new Redis(process.env.DATABASE_URL)

await consumeOrders(async (id) => {
  if (process.argv[2] === 'marks-first' && !(await redis.set(`seen:${id}`, 1, 'EX', 30, 'NX')))
    return
  await redis.set(`${id}`, 1, 'EX', 2)
})
