import { expect, it } from 'vitest'
import { findKafkaUis } from '../../../containers/compose/kafka-uis.ts'
import { plan } from '../../support/compose/offline-plan.ts'
import { kraftService } from '../../support/compose/project-folder.ts'

async function findUi(attributes: object) {
  const ui = { image: 'kafbat/kafka-ui:v1', ports: ['1:81', '2:8080'], ...attributes }
  const files = { 'login.yml': 'auth:\n  type: LDAP', 'open.yml': '# auth: LDAP' }
  return findKafkaUis(
    await plan({ kafka: kraftService(9092), other: kraftService(9094), ui }, files),
  )[0]
}

it.each([
  [{}, false],
  [{ environment: { AUTH_TYPE: 'DISABLED', KAFKA_SECURITY_PROTOCOL: 'SSL' } }, false],
  [{ volumes: ['./open.yml:/application.yml'] }, false],
  [{ volumes: ['./login.yml:/application.yml'] }, true],
  [{ volumes: ['./login.yml:/own.yml'], command: '--config /own.yml' }, true],
  [{ environment: { AUTH_TYPE: 'LOGIN_FORM' } }, true],
  [{ environment: { KAFKA_CLUSTERS_0_READONLY: 'true' } }, true],
  [{ env_file: 'missing.env' }, true],
  [{ image: 'conduktor/conduktor-console' }, true],
])('a UI with %j may be restricted: %s', async (attributes, isRestricted) => {
  expect(await findUi(attributes)).toMatchObject({ port: 2, isRestricted })
})

it('takes the port and the cluster from its settings', async () => {
  const ui = await findUi({ environment: { SERVER_PORT: 81, BROKERS: 'other:19092' } })
  expect([ui?.port, ui?.cluster.brokers[0]?.service.name]).toEqual([1, 'other'])
})

it.each([{ ports: [] }, { profiles: ['debug'] }, { image: 'nginx' }])(
  'ignores %j',
  async (attributes) => {
    expect(await findUi(attributes)).toBeUndefined()
  },
)
