import { expect, it } from 'vitest'
import { rejectionFinder } from '../../../containers/servers/cluster-services.ts'
import { findKafkaUis } from '../../../containers/compose/kafka-uis.ts'
import { addressesOf, planProject } from '../../../containers/servers/plan.ts'
import {
  ProjectControl,
  type ProjectControlOptions,
} from '../../../containers/compose/project-control.ts'
import { CONNECT_ROUTES } from '../../../fixture/dashboard/api/connect-routes.ts'
import { checkToken } from '../../../src/base/http-options.ts'
import { kraftService, projectFolder } from '../../support/compose/project-folder.ts'

const UI = { image: 'kafbat/kafka-ui', ports: ['1234:8080'] }
const LOGIN = { environment: { AUTH_TYPE: 'LOGIN_FORM' } }
const SECURED = kraftService(9092, {
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
})

function planOf(ui: object, others: object = {}) {
  const cwd = projectFolder({
    'compose.yaml': { services: { kafka: kraftService(9092), ...others, ui: { ...UI, ...ui } } },
    'secrets/jaas.conf': `KafkaConnect { org.apache.kafka.connect.rest.basic.auth.extension.PropertyFileLoginModule required file="/secrets/users"; };`,
    'secrets/users': 'ada=lamp',
    'login.yml': 'login:\n  enabled: true',
    'open.yml': '# login:\nkafka:\n  brokers: [kafka:19092]',
  })
  return planProject({ cwd, env: {}, scratch: cwd, warn: () => undefined })
}

it.each([
  ['ghcr.io/kafbat/kafka-ui:v1.2.0@sha256:00', 8080],
  ['docker.redpanda.com/redpandadata/console:v3', 8080],
  ['mirror:5000/tchiotludo/akhq', 8080],
  ['obsidiandynamics/kafdrop', 9000],
  ['confluentinc/cp-enterprise-control-center:7.6.0', 9021],
  ['conduktor/conduktor-console:1.30.0', 8080],
])('finds the web port of %s', async (image, port) => {
  const plan = await planOf({ image, ports: ['5005:5005', `1234:${port}`] })
  expect(findKafkaUis(plan).map((ui) => ui.port)).toEqual([1234])
})

it.each([
  { image: 'minio/console' },
  { image: 'conduktor/conduktor-console-cortex' },
  { profiles: ['tools'] },
  { ports: [] },
])('takes no port of %j', async (ui) => {
  expect(findKafkaUis(await planOf(ui))).toEqual([])
})

it('finds the cluster that a UI names', async () => {
  const plan = await planOf(
    { environment: { KAFKA_BROKERS: 'second:9092' } },
    { second: { image: 'apache/kafka' } },
  )
  expect(findKafkaUis(plan)[0]?.cluster).toBe(plan.clusters[1])
})

it.each([
  [true, LOGIN],
  [true, { image: 'conduktor/conduktor-console' }],
  [true, { environment: { KAFKA_CLUSTERS_0_READONLY: true } }],
  [true, { environment: { AKHQ_CONFIGURATION: 'micronaut:\n  security:\n    enabled: true' } }],
  [true, { environment: { CONTROL_CENTER_REST_AUTHENTICATION_METHOD: 'BASIC' } }],
  [true, { environment: { CONFIG_FILEPATH: '/c.yml' }, volumes: ['./login.yml:/c.yml'] }],
  [true, { volumes: ['./login.yml:/app/application.yml'] }],
  [true, { env_file: 'missing.env' }],
  [false, { volumes: ['./open.yml:/app/application.yml'] }],
  [false, { environment: { AUTH_TYPE: 'DISABLED', KAFKA_CLUSTERS_0_NAME: 'authors' } }],
  [false, { environment: { KAFKA_CLUSTERS_0_PROPERTIES_SECURITY_PROTOCOL: 'PLAINTEXT' } }],
])('reports isRestricted %s for %j', async (expected, ui) => {
  expect(findKafkaUis(await planOf(ui))[0]?.isRestricted).toBe(expected)
})

it.each<[string, object, object, Partial<ProjectControlOptions>, boolean, string[]]>([
  ['an open project', {}, {}, {}, true, ['info']],
  ['--no-dashboard', {}, {}, { dashboard: false }, false, []],
  ['a login', LOGIN, {}, {}, false, ['warning']],
  ['a secured cluster', {}, { kafka: SECURED }, {}, false, ['warning']],
  ['a token', LOGIN, { kafka: SECURED }, { readToken: () => 'secret' }, true, ['info']],
  ['an invalid token', {}, {}, { readToken: () => checkToken('token', '') }, false, ['warning']],
  ['--dashboard', LOGIN, {}, { dashboard: true }, true, ['warning']],
])(
  'decides whether to replace a UI, given %s',
  async (_, ui, others, options, isServed, levels) => {
    const plan = await planOf(ui, others)
    const control = new ProjectControl(plan, {
      allowedHosts: [],
      readToken: () => undefined,
      log: () => undefined,
      ...options,
    })

    expect(control.hasServers).toBe(isServed)
    expect(plan.skipped[0]?.notes.map(({ level }) => level)).toEqual(levels)
  },
)

it("rejects the dashboard's connector routes if the worker has a login", async () => {
  const environment = {
    BOOTSTRAP_SERVERS: 'kafka:19092',
    GROUP_ID: 1,
    CONFIG_STORAGE_TOPIC: 'configs',
    OFFSET_STORAGE_TOPIC: 'offsets',
    STATUS_STORAGE_TOPIC: 'statuses',
    CONNECT_REST_EXTENSION_CLASSES:
      'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension',
    KAFKA_OPTS: '-Djava.security.auth.login.config=/secrets/jaas.conf',
  }
  const connect = {
    image: 'quay.io/debezium/connect:3.0',
    volumes: ['./secrets:/secrets'],
    environment,
  }
  const plan = await planOf({}, { connect })
  const findRejection = rejectionFinder(plan, plan.clusters[0]!)

  for (const { call } of CONNECT_ROUTES) {
    expect(findRejection(call)?.message).toContain('has a login or TLS')
  }
})

it('keeps a listener for containers, but gives programs on this machine the other one', async () => {
  const kafka = kraftService(
    9092,
    { KAFKA_ADVERTISED_LISTENERS: 'INSIDE://host.docker.internal:19092,OUTSIDE://localhost:9092' },
    { ports: ['19092:19092', '9092:9092'] },
  )
  const cwd = projectFolder({ 'compose.yaml': { services: { kafka } } })
  const plan = await planProject({
    cwd,
    env: {},
    scratch: cwd,
    host: '0.0.0.0',
    warn: () => undefined,
  })

  expect(plan.servers[0]?.properties['advertised.listeners']).toContain(
    'host.docker.internal:19092',
  )
  expect(addressesOf(plan).bootstrapServers).toBe('localhost:9092')
})
