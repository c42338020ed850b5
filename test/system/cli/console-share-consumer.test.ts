import { expect, it } from 'vitest'
import type { Cluster, StartClusterOptions } from '../../../fixture/index.ts'
import { eventually } from '../../support/eventually.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { recordWarnings } from '../../support/process/process-warnings.ts'

const GROUP = { type: 32, name: 'console-share-consumer' }
const GROUP_CONFIGS = {
  'share.auto.offset.reset': 'earliest',
  'errors.deadletterqueue.topic.name': 'dlq.work',
  'errors.deadletterqueue.copy.record.enable': 'true',
}
const AUTO_CREATE = { 'errors.deadletterqueue.auto.create.topics.enable': true }
const INTEGERS = '--value-deserializer org.apache.kafka.common.serialization.IntegerDeserializer'

async function clusterWith(records: string[], options: StartClusterOptions = {}): Promise<Cluster> {
  const k = await testCluster({ topics: { work: { records } }, ...options })
  const changes = Object.entries(GROUP_CONFIGS).map(([name, value]) => ({
    name,
    operation: 0,
    value,
  }))
  await k.admin.configs.alter(GROUP, changes)
  return k
}

function start(k: Cluster, line: string) {
  const target = ['--bootstrap-server', k.bootstrapServers, '--topic', 'work']
  return kafkette('console-share-consumer', ...target, ...line.split(' '))
}

async function consume(k: Cluster, line: string) {
  await using consumer = start(k, line)
  return await consumer.end()
}

it('accepts the records that it prints, and releases the others', async () => {
  const k = await clusterWith(['a', 'b', 'c'])
  const delivery = '--formatter-property print.delivery=true'

  expect(await consume(k, `--max-messages 1 ${delivery}`)).toMatchObject({
    code: 0,
    stdout: 'Delivery:1\ta\n',
    stderr: 'Processed a total of 1 messages\n',
  })
  const released = await consume(k, `--max-messages 4 --release ${delivery}`)
  expect(released.stdout).toBe('Delivery:2\tb\nDelivery:2\tc\nDelivery:3\tb\nDelivery:3\tc\n')
})

it('rejects a record that cannot be formatted only if asked to', async () => {
  const k = await clusterWith(['short', 'four'], { properties: AUTO_CREATE })
  expect(await consume(k, `--max-messages 2 ${INTEGERS}`)).toMatchObject({ code: 1, stdout: '' })

  const result = await consume(k, `--max-messages 2 ${INTEGERS} --reject-message-on-error`)
  expect(result).toMatchObject({ code: 0, stdout: '1718580594\n' })
  expect(result.stderr).toContain('Error processing message, rejecting this message')
  await eventually(async () => expect(await k.read('dlq.work')).toMatchObject([{ value: 'short' }]))
})

it('needs no ACL on the dead letter topic, because the broker writes to it', async () => {
  const k = await clusterWith(['poison'], {
    properties: AUTO_CREATE,
    security: {
      users: { worker: 'secret' },
      acls: [
        { user: 'worker', allow: ['READ'], topic: 'work' },
        { user: 'worker', allow: ['READ'], group: GROUP.name },
      ],
    },
  })
  const login = [
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=PLAIN',
    'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule\trequired\tusername="worker"\tpassword="secret";',
  ].map((entry) => `--command-property ${entry}`)

  expect((await consume(k, `--reject --max-messages 1 ${login.join(' ')}`)).stdout).toBe('poison\n')
  await eventually(async () =>
    expect(await k.read('dlq.work')).toMatchObject([{ value: 'poison' }]),
  )
})

it('leaves the group on a signal, and the cluster warns about a missing dead letter topic', async () => {
  const warnings = recordWarnings()
  const k = await clusterWith(['poison'])
  await using consumer = start(k, '--reject')
  await eventually(() => expect(warnings).toEqual([expect.stringContaining('does not exist')]))

  consumer.child.kill('SIGINT')
  expect(await consumer.end()).toMatchObject({ code: 130, stdout: 'poison\n' })
  expect((await k.admin.shareGroups.describe(GROUP.name)).state).toBe('Empty')
})
