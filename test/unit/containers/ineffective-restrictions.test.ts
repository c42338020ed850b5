import { expect, it } from 'vitest'
import { plan } from '../../support/compose/offline-plan.ts'
import { kraftService } from '../../support/compose/project-folder.ts'

it.each([
  ['KAFKA_SSL_CLIENT_AUTH', 'ssl.client.auth'],
  ['KAFKA_SSL_CLIENT_AUTHENTICATION', 'ssl.client.authentication'],
  ['KAFKA_LISTENER_NAME_INSIDE_SSL_CLIENT_AUTH', 'listener.name.inside.ssl.client.auth'],
])('ignores %s, as Kafka does, only with --lenient', async (variable, setting) => {
  const kafka = kraftService(9092, {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,OUTSIDE:SASL_SSL,CONTROLLER:PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
    [variable]: 'required',
  })
  const problem = `${variable}: ${setting} has no effect`

  await expect(plan({ kafka })).rejects.toThrow(new RegExp(`${problem}.*--lenient`))

  const [broker] = (await plan({ kafka }, {}, { lenient: true })).servers
  expect(broker?.properties).not.toHaveProperty([setting])
  expect(broker?.notes).toContainEqual({ level: 'warning', text: expect.stringContaining(problem) })
})
