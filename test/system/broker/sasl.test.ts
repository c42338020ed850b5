// Repeats on `kafkette server` the SASL exchanges and the logins of the Node clients that
// test/comparison/sasl recorded from Apache Kafka, and expects identical results.
import { afterAll, beforeAll, expect, it } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { holdAll } from '../../comparison/sasl/conversations.ts'
import { loginsFor } from '../../comparison/sasl/logins.ts'
import { logInWithNode } from '../../comparison/sasl/node-logins.ts'
import { exchanges, loginResults } from '../../comparison/sasl/recordings.ts'
import { startSecuredBroker, type SecuredBroker } from '../../comparison/sasl/secured-broker.ts'

let broker: SecuredBroker

beforeAll(async () => {
  broker = await startSecuredBroker(() => kafketteDistribution(currentMain()))
}, 60_000)

afterAll(() => broker[Symbol.asyncDispose]())

it('responds to SASL exchanges as Apache Kafka does', async () => {
  expect(await holdAll(broker)).toEqual(exchanges.require())
})

it.each(['kafkajs', 'platformatic'] as const)('%s logs in as with Apache Kafka', async (client) => {
  const recorded = loginResults.require()
  expect(await logInWithNode(client, loginsFor(broker))).toEqual(recorded[client])
})
