import { DatabaseSync } from 'node:sqlite'
import { Kafka } from 'kafkajs'

const db = new DatabaseSync('billing.db')
db.exec('CREATE TABLE IF NOT EXISTS seen (id INTEGER PRIMARY KEY)')
db.exec('CREATE TABLE IF NOT EXISTS ledger (id INTEGER)')

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS!.split(',') })
const consumer = kafka.consumer({ groupId: 'billing' })

await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ message }) => {
    const { id } = JSON.parse(String(message.value)) as { id: number }
    const { changes } = db.prepare('INSERT OR IGNORE INTO seen VALUES (?)').run(id)
    if (changes === 0) return // A redelivery must not be billed twice.

    db.prepare('INSERT INTO ledger VALUES (?)').run(id)
  },
})
