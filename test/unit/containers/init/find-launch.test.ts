// A Compose service's own command configures its server, as it does behind the Docker API.
import { expect, it } from 'vitest'
import { withLaunch } from '../../../../containers/init/with-launch.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { plainService, type ServiceFields } from '../../../support/compose/plain-service.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../../support/compose/project-folder.ts'

const RUN = '/etc/kafka/docker/run'
const WRITE = 'echo a > /tmp/jaas'
const PARTITIONS = 'export KAFKA_NUM_PARTITIONS=$((2 + 3))'
const IMAGE_FILE = '/opt/kafka/config/server.properties'

function broker(script: string, fields?: ServiceFields) {
  const command = ['sh', '-c', `${script}; kafka-server-start`]
  return plainService({ image: 'apache/kafka', command, ...fields })
}

async function planBroker(script: string, attributes: object = {}) {
  const command = ['bash', '-c', script.replaceAll('$', '$$$$')]
  const { servers } = await plan({ kafka: kraftService(9092, {}, { command, ...attributes }) })
  const { properties, notes } = servers[0]!

  const warnings = notes.filter(({ level }) => level === 'warning').map(({ text }) => text)
  return { properties, warnings }
}

it.each([
  ['exports it', `${PARTITIONS}; exec ${RUN}`],
  ['sets it for the launcher', `KAFKA_NUM_PARTITIONS=5 ${RUN}`],
  [
    'exports it in the branch that runs',
    `if true; then ${PARTITIONS}; else export KAFKA_NUM_PARTITIONS=9; fi; ${RUN}`,
  ],
  ['starts ZooKeeper first', `zookeeper-server-start -daemon zk.properties; ${PARTITIONS}; ${RUN}`],
  ['changes it after the start', `${PARTITIONS}; ${RUN} & export KAFKA_NUM_PARTITIONS=9; wait`],
  ['goes on to create a topic', `${PARTITIONS}; ${RUN} & kafka-topics.sh --create --topic a; wait`],
  ['only prints the file of the image', `cat ${IMAGE_FILE}; ${PARTITIONS}; ${RUN}`],
  [
    'edits the setup script of the image',
    `echo 'kafka-storage format -t $(kafka-storage random-uuid)' >> /etc/confluent/docker/ensure; ${PARTITIONS}; /etc/confluent/docker/run`,
  ],
  ['computes an override', 'N=5; kafka-server-start.sh a.properties --override num.partitions=$N'],
])('applies a setting, without a warning, if the command %s', async (_, script) => {
  expect(await planBroker(script)).toMatchObject({
    properties: { 'num.partitions': '5' },
    warnings: [],
  })
})

it('keeps the spaces of an override', async () => {
  const { properties } = await planBroker('kafka-server-start.sh a --override "broker.rack=a b"')
  expect(properties['broker.rack']).toBe('a b')
})

it('applies the variables of a mounted script to a Connect worker', async () => {
  const connect = {
    ...REGISTRY_AND_CONNECT.connect,
    command: '/start.sh',
    volumes: ['./start.sh:/start.sh'],
  }
  const script = '#!/bin/bash\r\nexport GROUP_ID="$HOSTNAME-group"\r\n/etc/confluent/docker/run\r\n'
  const { servers } = await plan({ kafka: kraftService(9092), connect }, { 'start.sh': script })

  expect(servers[1]!.properties['group.id']).toBe('connect-group')
})

it.each([
  ['a program before the launcher is missing', `vault; ${PARTITIONS}; ${RUN}`, undefined],
  [
    'it waits for a file',
    `until [ -f /tmp/ready ]; do sleep 1; done; ${PARTITIONS}; ${RUN}`,
    undefined,
  ],
  [
    'it selects a feature level',
    `kafka-storage.sh format --feature a=1; ${PARTITIONS}; ${RUN}`,
    undefined,
  ],
  [
    'a program after the launcher is missing',
    `${PARTITIONS}; ${RUN} & python3 /seed.py; wait`,
    '5',
  ],
  [
    'it starts a second server',
    `${PARTITIONS}; kafka-server-start a & connect-distributed b; wait`,
    '5',
  ],
  [
    'it appends to the file of the image',
    `echo a=b >> ${IMAGE_FILE}; ${PARTITIONS}; ${RUN}`,
    undefined,
  ],
  ['it edits the file of the image', `sed -i s/a/b/ ${IMAGE_FILE}; ${PARTITIONS}; ${RUN}`, '5'],
])('warns about the command if %s', async (_, script, partitions) => {
  const { properties, warnings } = await planBroker(script)

  expect(properties['num.partitions']).toBe(partitions)
  expect(warnings).toEqual([expect.stringContaining('the command')])
})

it.each([`true\nset -P\n${RUN}`, `${RUN} &\nset -P`])(
  'names the line at which the shell stopped %j',
  async (script) => {
    expect((await planBroker(script)).warnings).toEqual([
      expect.stringContaining('command, line 2: set -P is not supported'),
    ])
  },
)

it('reports a copy of the file of the image as a gap', async () => {
  const script = `{ cat ${IMAGE_FILE}; echo a=b; } > /tmp/a.properties; kafka-server-start /tmp/a.properties`
  expect((await withLaunch(broker(script))).launch?.gap).toContain(IMAGE_FILE)
})

it('rejects a restriction that a command sets but cannot pass to the server', async () => {
  const script = `vault; export KAFKA_AUTHORIZER_CLASS_NAME=a.B; ${RUN}`
  await expect(planBroker(script)).rejects.toThrow('does not reach the server')
})

it('passes on a file that depends on one that is known to be absent', async () => {
  const { launch } = await withLaunch(broker(`[ -f /tmp/old ] || ${WRITE}`))
  expect(launch?.files.read('/tmp/jaas')).toBe('a\n')
})

it.each([
  ['the service is excluded', broker(WRITE, { exclusion: 'not selected' })],
  ['the image is not a server', broker(WRITE, { image: 'own' })],
  ['the command is not a script', broker('', { command: [RUN] })],
  ['the broker is not launched', broker(`${WRITE}; exit`)],
  ['the shell reports an error', broker(`cd /tmp/absent; ${WRITE}`)],
  ['a child shell reports an error', broker(`sh -c 'cd /tmp/absent'; ${WRITE}`)],
  ['it depends on a file of the image', broker(`[ -f /etc/old ] || ${WRITE}`)],
  ['a program is skipped', broker(`vault; ${WRITE}`)],
])('finds no launch if %s', async (_, service) => {
  expect((await withLaunch(service)).launch).toBeUndefined()
})
