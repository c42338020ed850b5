import { expect, it } from 'vitest'
import {
  findScripts,
  isOpenWithoutAcls,
  namesBroker,
} from '../../../../containers/init/find-scripts.ts'
import type { Skipped } from '../../../../containers/servers/servers.ts'
import { ServiceErrors } from '../../../../containers/servers/service-errors.ts'
import {
  plainServer,
  plainService,
  type ServiceFields,
} from '../../../support/compose/plain-service.ts'

const CREATE = ['kafka-topics', '--create']
const CLIENT = { environment: { BROKERS: 'kafka:9092' } }
/** Only the number of ports matters. */
const PUBLISHED = { ports: [{} as never] }
const AUTHORIZER = { 'authorizer.class.name': 'StandardAuthorizer' }
const OPEN = { ...AUTHORIZER, 'allow.everyone.if.no.acl.found': ' True' }
const SERVERS = [
  plainServer({
    service: plainService({ name: 'kafka', dependsOn: ['kafka-volume-init'] }),
    properties: OPEN,
  }),
  plainServer({
    service: plainService({ name: 'schemas', dependsOn: ['kafka-init'] }),
    kind: 'registry',
  }),
]

function find(
  fields: ServiceFields,
  kind: Skipped['kind'] = 'other',
  errors = new ServiceErrors(),
) {
  const service = plainService(fields)
  const own: Skipped = { service, kind, reason: '', notes: [] }
  const unrelated: Skipped = { service: plainService(), kind: 'other', reason: '', notes: [] }
  const scripts = findScripts([service], SERVERS, [unrelated, own], errors)

  const commands = scripts.flatMap((script) => script.commands)
  return {
    runs: commands.map(({ source, words }) => `${source}: ${words.join(' ')}`),
    warns: own.notes.length > 0,
  }
}

it.each<[string, ServiceFields]>([
  ['a Kafka job that only a registry waits for', { name: 'kafka-init' }],
  ['a setup job that depends on a server', { name: 'init', dependsOn: ['kafka'] }],
  ['a setup job that names a broker', { name: 'init', ...CLIENT }],
  ['a client that runs once', { isOneShot: true, ...CLIENT }],
  ['a job with an unrelated dependency', { name: 'init', dependsOn: ['kafka', 'search'] }],
  ['a job after another job', { name: 'app-seed', dependsOn: ['kafka', 'app-init'] }],
  ['a job that is named after a server', { name: 'schemas-init', dependsOn: ['schemas'] }],
  ['code that creates a topic', { command: ['python', '-c', 'NewTopic()'] }],
])('warns that it cannot run %s', (_, fields) => {
  expect(find(fields)).toEqual({ runs: [], warns: true })
})

it.each<[string, ServiceFields]>([
  ['an excluded service', { command: CREATE, exclusion: 'not selected' }],
  ['a job that a broker waits for', { name: 'kafka-volume-init' }],
  ['a setup job with no link to Kafka', { name: 'init' }],
  ['a client that keeps running', CLIENT],
  ['a service with ports', { name: 'kafka-init', ...PUBLISHED }],
  ['an application that creates its topics', { command: ['NewTopic()'], ...PUBLISHED }],
  ["a database's job", { name: 'db-init', ...CLIENT }],
  ["another service's job", { name: 'search-setup', dependsOn: ['kafka', 'search'] }],
  ['an option that looks like a job', { command: ['--bootstrap-server'], ...CLIENT }],
  ['a script of another image', { command: ['/run.sh'] }],
  ["a tool of Kafka's image", { image: 'apache/kafka', command: ['kafka-topics.sh', '--list'] }],
])('ignores %s', (_, fields) => {
  expect(find(fields)).toEqual({ runs: [], warns: false })
})

it.each<[ServiceFields, string]>([
  [{ name: 'kafka-init', command: CREATE }, 'command: kafka-topics --create'],
  [{ entrypoint: CREATE, command: ['a'] }, 'entrypoint: kafka-topics --create a'],
  [{ postStart: [CREATE] }, 'post_start: kafka-topics --create'],
  [{ image: 'apache/kafka', command: ['/run.sh'] }, 'command: /run.sh'],
  [{ image: 'kcat', command: ['kcat', '-P'] }, 'command: kcat -P'],
  [{ image: 'redpanda', command: ['rpk', 'create'] }, 'command: rpk create'],
  [{ command: ['-c', ...CREATE] }, 'command: -c kafka-topics --create'],
])('runs %j as %s', (fields, command) => {
  expect(find(fields)).toEqual({ runs: [command], warns: false })
})

it("runs the hooks of Bitnami's image only for a server", () => {
  const hook = '/docker-entrypoint-initdb.d/a.sh'
  const fields = { image: 'bitnami/kafka', mounts: { [hook]: CREATE.join(' ') } }

  expect(findScripts([plainService(fields)], [], [], new ServiceErrors())).toMatchObject([
    { commands: [{ words: [hook] }] },
  ])
  expect(
    findScripts([plainService({ ...fields, image: 'apache/kafka' })], [], [], new ServiceErrors()),
  ).toEqual([])
  expect(find(fields).runs).toEqual([])
})

it('does not take ZooKeeper for a setup job', () => {
  expect(find({ name: 'kafka-init' }, 'zookeeper').warns).toBe(false)
})

it('rejects a job that it cannot run if topics are open without its ACLs', () => {
  const errors = new ServiceErrors()
  find({ name: 'acls' }, 'other', errors)

  expect(errors.toError(() => true).message).toMatch(/without ACLs are open\n.*--skip acls$/)
})

it('takes topics for closed by default', () => {
  expect(isOpenWithoutAcls(plainServer({ properties: AUTHORIZER }))).toBe(false)
})

it("does not take a registry's address for a broker's", () => {
  expect(namesBroker(plainService({ command: ['schemas:8081'] }), SERVERS)).toBe(false)
})
