// Checks the recorded SASL exchanges against Apache Kafka. test/wire/sasl.test.ts checks Kafkette
// against the same recording. KAFKETTE_RECORD=1 updates it.
import { expect, it } from 'vitest'
import { findKafka } from '../find-kafka.ts'
import { holdAll } from './conversations.ts'
import { recording } from './recording.ts'
import { startSecuredKafka } from './secured-broker.ts'

const kafka = await findKafka()

it.skipIf(kafka === null)('Apache Kafka responds as recorded', async () => {
  await using broker = await startSecuredKafka(kafka!)
  const transcript = await holdAll(broker)
  expect(transcript).toEqual(recording('sasl', transcript))
})
