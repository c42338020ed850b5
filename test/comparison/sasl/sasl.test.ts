// Checks the recorded SASL exchanges against Apache Kafka. test/wire/sasl.test.ts checks Kafkette
// against the same recording. KAFKETTE_RECORD=1 updates it.
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { Admin } from '../../../src/client/index.ts'
import { jaasLine } from '../../../fixture/security/client-access.ts'
import { addScramUsers } from '../../../fixture/security/scram-users.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { LocalCluster } from '../../../chaos/process/local-cluster.ts'
import { findKafka } from '../find-kafka.ts'
import { CONVERSATIONS, hold, USERS, type Transcript } from './conversations.ts'

const VECTOR = new URL('../../vectors/sasl.json', import.meta.url)
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required;'
const kafka = await findKafka()

it.skipIf(kafka === null)('Apache Kafka answers as recorded', async () => {
  const listener = { name: 'SASL', port: await findFreePort(), protocol: 'SASL_PLAINTEXT' }
  const users = Object.entries(USERS).map(([name, password]) => [`user_${name}`, password])
  await using cluster = await LocalCluster.start(kafka!, {
    listener,
    properties: {
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      'listener.name.sasl.plain.sasl.jaas.config': jaasLine('PLAIN', Object.fromEntries(users)),
      'listener.name.sasl.scram-sha-256.sasl.jaas.config': SCRAM,
      'listener.name.sasl.scram-sha-512.sasl.jaas.config': SCRAM,
    },
  })
  const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
  const admin = new Admin({ 'bootstrap.servers': cluster.bootstrapServers }, ports)
  await addScramUsers(admin, USERS)
  await admin.close()
  const transcript: Transcript = {}
  for (const [name, steps] of Object.entries(CONVERSATIONS)) {
    transcript[name] = await hold(steps, listener.port)
  }
  if (process.env.KAFKETTE_RECORD === '1') {
    writeFileSync(VECTOR, `${JSON.stringify(transcript, null, 2)}\n`)
  }
  expect(transcript).toEqual(JSON.parse(readFileSync(VECTOR, 'utf8')))
})
