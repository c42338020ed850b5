import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ConnectorRequests } from '../../../containers/init/connector-request.ts'
import { plan } from '../../support/compose/offline-plan.ts'
import {
  kraftService,
  projectFolder,
  REGISTRY_AND_CONNECT,
} from '../../support/compose/project-folder.ts'
import { skipWithout } from '../../support/platform.ts'

const kafka = kraftService(9092)
const create = 'kafka-topics --bootstrap-server kafka:19092 --create --topic a'

it.each([
  ['../private.sh', 0],
  ['link.sh', 0],
  ['/s/make.sh', 1],
])('follows a link to %s inside the container', async (target, count) => {
  skipWithout('symbolic links')

  const folder = projectFolder({ 's/make.sh': create, 'private.sh': create })
  symlinkSync(target, join(folder, 's/link.sh'))
  const job = { image: 'alpine', volumes: [`${folder}/s:/s`], command: '/s/link.sh' }

  expect((await plan({ kafka, job })).scripts).toHaveLength(count)
})

it('does not let a connector follow a link out of a mount', async () => {
  skipWithout('symbolic links')

  const connect = { ...REGISTRY_AND_CONNECT.connect, volumes: ['./m:/m'] }
  const planned = await plan({ kafka, connect }, { 'm/a': '', private: '' })
  symlinkSync('../private', join(planned.scratch, 'm/link'))

  const config = {
    'connector.class': 'FileStreamSource',
    file: '/m/link',
    password: '${dir:/m:link}',
  }
  const requests = new ConnectorRequests(planned, planned.servers[1]!, () => undefined)
  const sent = requests.translate('PUT', Buffer.from(JSON.stringify(config)))

  expect(JSON.parse(String(sent))).toMatchObject({
    file: join(planned.scratch, 'files-connect/private'),
    password: `\${dir:${join(planned.scratch, 'mounts-connect/m')}:link}`,
  })
})
