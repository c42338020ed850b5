// Accepts orders over HTTP, stores each one, and announces it in the topic "orders".
// Fix: the order and its event are stored in one transaction, and a relay publishes the outbox.
import { createServer } from 'node:http'
import { DatabaseSync } from 'node:sqlite'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ clientId: 'intake', brokers, logLevel: logLevel.WARN })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

const db = new DatabaseSync(process.env.DB ?? 'orders.db')
db.exec(`PRAGMA busy_timeout = 5000;
  PRAGMA journal_mode = WAL;
  CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY);
  CREATE TABLE IF NOT EXISTS outbox (id INTEGER PRIMARY KEY)`)

function placeOrder(id) {
  db.exec('BEGIN IMMEDIATE')
  try {
    const { changes } = db.prepare('INSERT OR IGNORE INTO orders VALUES (?)').run(id)
    if (changes > 0) db.prepare('INSERT INTO outbox VALUES (?)').run(id)
    db.exec('COMMIT')
  } finally {
    if (db.isTransaction) db.exec('ROLLBACK')
  }
}

async function publishOutbox() {
  for (const row of db.prepare('SELECT id FROM outbox ORDER BY id').all()) {
    const id = Number(row.id)
    await producer.send({ topic: 'orders', messages: [{ key: `${id}`, value: 'placed' }] })
    db.prepare('DELETE FROM outbox WHERE id = ?').run(id)
  }
}

await producer.connect()
createServer(async (request, response) => {
  try {
    placeOrder((await json(request)).id)
    response.writeHead(201).end()
  } catch (error) {
    console.error(error.message)
    response.writeHead(503).end()
  }
}).listen(process.env.PORT, '127.0.0.1')

for (;;) {
  await publishOutbox().catch((error) => console.error(error.message))
  await setTimeout(200)
}
