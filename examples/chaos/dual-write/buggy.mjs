// Accepts orders over HTTP, stores each one, and announces it in the topic "orders".
// Bug: a failure between the two writes leaves an order that has no event.
import { createServer } from 'node:http'
import { DatabaseSync } from 'node:sqlite'
import { json } from 'node:stream/consumers'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ clientId: 'intake', brokers, logLevel: logLevel.WARN })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

const db = new DatabaseSync(process.env.DB ?? 'orders.db')
db.exec(`PRAGMA busy_timeout = 5000;
  PRAGMA journal_mode = WAL;
  CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)`)

async function placeOrder(id) {
  const { changes } = db.prepare('INSERT OR IGNORE INTO orders VALUES (?)').run(id)
  if (changes === 0) return

  await producer.send({ topic: 'orders', messages: [{ key: `${id}`, value: 'placed' }] })
}

await producer.connect()
createServer(async (request, response) => {
  try {
    await placeOrder((await json(request)).id)
    response.writeHead(201).end()
  } catch (error) {
    console.error(error.message)
    response.writeHead(503).end()
  }
}).listen(process.env.PORT, '127.0.0.1')
