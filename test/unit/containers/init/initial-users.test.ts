import { expect, it } from 'vitest'
import { runForUsers } from '../../../../containers/init/container-users.ts'
import { runStorage, zookeeperUsers } from '../../../../containers/init/initial-users.ts'
import { SUCCESS, type CommandCall } from '../../../../containers/shell/command.ts'

const ADD = '--add-config SCRAM-SHA-256=[password=p]'
const FORMAT = 'kafka-storage format --add-scram SCRAM-SHA-256=[name=a,password=p]'
const USERS = [{ mechanism: 'SCRAM-SHA-256', name: 'a', password: 'p' }]

it('reads a user that kafka-configs adds through ZooKeeper', () => {
  const args = `--zookeeper zk/kafka --alter --entity-name a ${ADD}`.split(' ')
  expect(zookeeperUsers(args)).toEqual({ address: { host: 'zk', port: 2181 }, users: USERS })
})

it.each([
  `--alter --user a ${ADD}`,
  `--zookeeper zk --user a ${ADD}`,
  `--zookeeper zk --alter ${ADD}`,
  '--zookeeper zk --alter --user a',
  `--zookeeper zk --alter --user a ${ADD},producer_byte_rate=1`,
])('finds no initial user in kafka-configs %s', (args) => {
  expect(zookeeperUsers(args.split(' '))).toBeNull()
})

function storage(args: string, warn: (text: string) => void = () => {}) {
  const call = { args: args.split(' '), shell: { options: { warn } } }
  return runStorage(call as unknown as CommandCall, () => SUCCESS)
}

it('warns that kafka-storage ignores feature levels', () => {
  const warnings: string[] = []
  storage('format -t a -c b', (text) => warnings.push(text))
  storage('format --release-version=3.7', (text) => warnings.push(text))

  expect(warnings).toEqual([expect.stringContaining('ignores --release-version;')])
})

it('prints a cluster ID for kafka-storage random-uuid', () => {
  expect(storage('random-uuid').stdout).toMatch(/^[\w-]{22}\n$/)
})

it.each([
  ['info', 'not supported'],
  ['format --add-scram SCRAM-SHA-256=[password=p]', 'needs a name'],
])('rejects kafka-storage %s', (args, message) => {
  expect(() => storage(args)).toThrow(message)
})

function usersOf(script: string) {
  const service = {
    hostname: 'kafka',
    env: {},
    command: ['sh', '-c', script],
    readFile: () => null,
  }
  return runForUsers(service as never, () => undefined)
}

it("accepts the users of a container's command that exits with code 0", async () => {
  expect(await usersOf(FORMAT)).toEqual(USERS)
})

it.each([
  ['true', 'without creating all of them'],
  [`${FORMAT}; exit 1`, 'without creating all of them'],
  [`${FORMAT}; kafka-configs --describe`, 'the broker has not started yet'],
])("rejects a container's command %s", async (script, message) => {
  await expect(usersOf(script)).rejects.toThrow(message)
})
