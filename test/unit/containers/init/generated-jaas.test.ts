import { expect, it } from 'vitest'
import { withGeneratedJaas } from '../../../../containers/init/generated-jaas.ts'
import { plainService, type ServiceFields } from '../../../support/compose/plain-service.ts'

const WRITE = 'echo a > /tmp/jaas'
const option = (path: string) => ({ KAFKA_OPTS: `-Djava.security.auth.login.config=${path}` })

function broker(script: string, fields?: ServiceFields) {
  const command = ['sh', '-c', `${script}; kafka-server-start`]
  return plainService({
    image: 'apache/kafka',
    environment: option('/tmp/jaas'),
    command,
    ...fields,
  })
}

it('mounts a JAAS file that depends on a file that is known to be absent', async () => {
  const { files } = await withGeneratedJaas(broker(`[ -f /tmp/old ] || ${WRITE}`))
  expect(files.read('/tmp/jaas')).toBe('a\n')
})

it.each([
  ['the service is excluded', broker(WRITE, { exclusion: 'not selected' })],
  ['the image is not a broker', broker(WRITE, { image: 'own' })],
  ['the path is relative', broker(WRITE, { environment: option('tmp/jaas') })],
  ['the command does not name it', broker('true', { mounts: { '/tmp/jaas': 'a' } })],
  ['the command does not write it', broker('echo /tmp/jaas')],
  ['it is a directory', broker('mkdir /tmp/jaas')],
  ['the broker is not launched', broker(`${WRITE}; exit`)],
  ['the shell reports an error', broker(`cd /tmp/absent; ${WRITE}`)],
  ['a child shell reports an error', broker(`sh -c 'cd /tmp/absent'; ${WRITE}`)],
  ['it depends on a file of the image', broker(`[ -f /etc/old ] || ${WRITE}`)],
  ['a program is skipped', broker(`vault; ${WRITE}`)],
])('generates no JAAS file if %s', async (_, service) => {
  expect(await withGeneratedJaas(service)).toBe(service)
})
