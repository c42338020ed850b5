// Observes a running Compose project through its published ports, as a user's tests would.
// Usage: node compose-probe.ts REQUEST.json OBSERVATION.json
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import kafkajs, { type Admin, type ConfigResourceTypes, type SASLOptions } from 'kafkajs'
import { uncompressSync } from 'snappy'

export interface Topic {
  readonly partitions: number
  readonly replicas: number
  readonly configs: Configs
  /** `KEY=VALUE` or `VALUE`, sorted. */
  readonly records: readonly string[]
}

/** What a file must give. The probe asks for an optional field only if the file states it. */
export interface Result {
  readonly release: string
  /** For each broker ID, the variable of its advertised port. */
  readonly brokers: Readonly<Record<string, string>>
  /** Those whose names do not begin with an underscore. */
  readonly topics: Readonly<Record<string, Topic>>
  readonly clusterId?: string
  readonly brokerConfigs?: Configs
  readonly acls?: readonly string[]
  /** The state of each connector, followed by those of its tasks. */
  readonly connectors?: Readonly<Record<string, readonly string[]>>
  readonly registry?: { readonly compatibility: string; readonly subjects: readonly string[] }
  readonly uiStatus?: number
}

export interface ProbeRequest {
  readonly ports: Readonly<Record<string, number>>
  readonly sasl?: SASLOptions | undefined
  readonly expected: Result
}

export interface Observation {
  readonly result: object
  /** No file states these, but they must not depend on the route. */
  readonly details: object
}

type Configs = Readonly<Record<string, string>>
type Status = { connector: { state: string }; tasks: { state: string }[] }

const PATIENCE_MS = 60_000
const POLL_INTERVAL_MS = 200
const PROBE_TOPIC = '_probe'
/** Their values contain ports and directories that Kafkette chooses. */
const LOCAL_CONFIG = /listeners$|^(advertised\.)?port$|log\.dirs?$|^controller\.quorum\.voters$/
/** The first `metadata.version` level of each release that has no inter.broker.protocol.version. */
const FIRST_LEVELS = { '4.0': 22, '4.1': 26, '4.2': 28, '4.3': 30, '4.4': 31, later: 34 }
/** ApiVersions v3 from the client "p", version "1", with its length. */
const API_VERSIONS_REQUEST = Buffer.from('0000001000120003000000010000000270023100', 'hex')

const { Kafka, Partitioners, logLevel, ConfigResourceTypes: RESOURCES, ConfigSource } = kafkajs
const [requestFile, observationFile] = process.argv.slice(2) as [string, string]
const { ports, sasl, expected } = JSON.parse(readFileSync(requestFile, 'utf8')) as ProbeRequest
const deadlineMs = Date.now() + PATIENCE_MS

// rpk compresses with Snappy, for which kafkajs has no codec.
kafkajs.CompressionCodecs[kafkajs.CompressionTypes.Snappy] = () => ({
  decompress: uncompressSnappy,
})

/** The data is one block, or snappy-java's header of 16 bytes and blocks with their lengths. */
function uncompressSnappy(data: Buffer): Buffer {
  if (data.toString('latin1', 1, 7) !== 'SNAPPY') return uncompressSync(data) as Buffer

  const blocks: Buffer[] = []
  for (let start = 16; start < data.length;) {
    const end = start + 4 + data.readInt32BE(start)
    blocks.push(uncompressSync(data.subarray(start + 4, end)) as Buffer)
    start = end
  }
  return Buffer.concat(blocks)
}

function createClient(credentials = sasl) {
  return new Kafka({
    brokers: [`127.0.0.1:${ports['KAFKA_PORT']}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20_000,
    // kafkajs keeps a login's state in this object.
    ...(credentials && { sasl: { ...credentials } }),
  })
}

/** Returns the first observation that equals `wanted`, or the last one before the deadline. */
async function waitFor(wanted: object, observe: () => Promise<object>): Promise<object> {
  for (;;) {
    const found = await observe().catch((error: unknown) => ({ error: String(error) }))
    if (isDeepStrictEqual(found, wanted) || Date.now() > deadlineMs) return found
    await sleep(POLL_INTERVAL_MS)
  }
}

async function withAdmin<T>(use: (admin: Admin) => Promise<T>): Promise<T> {
  const admin = createClient().admin()
  try {
    await admin.connect()
    return await use(admin)
  } finally {
    await admin.disconnect()
  }
}

async function observeResult(admin: Admin): Promise<object> {
  const { brokers, clusterId } = await admin.describeCluster()
  const configs = await describeConfigs(admin, RESOURCES.BROKER, String(brokers[0]!.nodeId))
  const names = (await admin.listTopics()).filter((name) => !name.startsWith('_'))
  const layouts = await describeTopics(admin, names)
  const records = await readRecords(admin, names)

  return {
    release: await findRelease(configs),
    brokers: Object.fromEntries(brokers.map(({ nodeId, port }) => [nodeId, variableOf(port)])),
    topics: Object.fromEntries(
      names.map((name) => [name, { ...layouts[name], records: records[name] }]),
    ),
    ...(expected.clusterId && { clusterId }),
    ...(expected.brokerConfigs && {
      brokerConfigs: filterConfigs(configs, (name) => name in expected.brokerConfigs!),
    }),
    ...(expected.acls && { acls: await listAcls(admin) }),
    ...(expected.connectors && { connectors: await listConnectors() }),
    ...(expected.registry && { registry: await describeRegistry() }),
    ...(expected.uiStatus && { uiStatus: (await get('UI_PORT', '/')).status }),
  }
}

async function observeDetails(admin: Admin): Promise<object> {
  const { brokers } = await admin.describeCluster()
  const details: Record<string, unknown> = {}
  for (const { nodeId, host } of brokers) {
    const configs = await describeConfigs(admin, RESOURCES.BROKER, String(nodeId))
    details[`broker ${nodeId}`] = {
      host,
      configs: filterConfigs(configs, (name) => !LOCAL_CONFIG.test(name)),
    }
  }

  const internal = (await admin.listTopics()).filter((name) => name.startsWith('_'))
  return { ...details, internalTopics: await describeTopics(admin, internal) }
}

function variableOf(port: number): string {
  return Object.keys(ports).find((name) => ports[name] === port) ?? `unpublished port ${port}`
}

function filterConfigs(configs: Configs, isWanted: (name: string) => boolean): Configs {
  return Object.fromEntries(Object.entries(configs).filter(([name]) => isWanted(name)))
}

/** Returns all configs of a broker, but only a topic's own. */
async function describeConfigs(admin: Admin, type: ConfigResourceTypes, name: string) {
  const { resources } = await admin.describeConfigs({
    resources: [{ type, name }],
    includeSynonyms: false,
  })
  const entries = resources[0]!.configEntries.filter(
    ({ configSource }) => type === RESOURCES.BROKER || configSource === ConfigSource.TOPIC_CONFIG,
  )
  return Object.fromEntries(entries.map((entry) => [entry.configName, entry.configValue]))
}

async function describeTopics(admin: Admin, names: string[]) {
  const layouts: Record<string, Omit<Topic, 'records'>> = {}
  for (const { name, partitions } of (await admin.fetchTopicMetadata({ topics: names })).topics) {
    layouts[name] = {
      partitions: partitions.length,
      replicas: partitions[0]!.replicas.length,
      configs: await describeConfigs(admin, RESOURCES.TOPIC, name),
    }
  }
  return layouts
}

async function findRelease(configs: Configs): Promise<string | undefined> {
  const protocolVersion = configs['inter.broker.protocol.version']
  if (protocolVersion) return protocolVersion.split('-')[0]

  // kafkajs does not read the supported features. Each has a name, a minimum and a maximum.
  await using socket = connect(ports['KAFKA_PORT']!, '127.0.0.1')
  socket.write(API_VERSIONS_REQUEST)
  const [response] = (await once(socket, 'data')) as [Buffer]
  const feature = 'metadata.version'
  const level = response.readInt16BE(response.indexOf(feature) + feature.length + 2)
  return Object.entries(FIRST_LEVELS).findLast(([, first]) => level >= first)?.[0]
}

/** Reads each topic up to its end offsets, in a new consumer group. */
async function readRecords(admin: Admin, topics: string[]) {
  const records = Object.fromEntries(topics.map((topic) => [topic, [] as string[]]))
  let remaining = 0
  for (const topic of topics) {
    for (const { high } of await admin.fetchTopicOffsets(topic)) remaining += Number(high)
  }
  if (remaining === 0) return records

  const consumer = createClient().consumer({ groupId: crypto.randomUUID(), maxWaitTimeInMs: 50 })
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
  try {
    await consumer.subscribe({ topics, fromBeginning: true })
    const running = consumer.run({
      eachMessage: async ({ topic, message: { key, value } }) => {
        records[topic]!.push(key?.length ? `${String(key)}=${String(value)}` : String(value))
        remaining -= 1
        if (remaining === 0) resolve()
      },
    })
    await Promise.all([running, promise])
  } finally {
    await consumer.disconnect()
  }

  for (const values of Object.values(records)) values.sort()
  return records
}

async function listAcls(admin: Admin): Promise<string[]> {
  const { AclResourceTypes, AclOperationTypes, AclPermissionTypes, ResourcePatternTypes } = kafkajs
  const nameOf = (codes: object, code: number) =>
    Object.entries(codes).find(([, value]) => value === code)?.[0]
  const { resources } = await admin.describeAcls({
    resourceType: AclResourceTypes.ANY,
    resourcePatternType: ResourcePatternTypes.ANY,
    operation: AclOperationTypes.ANY,
    permissionType: AclPermissionTypes.ANY,
  })

  const acls = resources.flatMap(({ resourceType, resourceName, acls }) =>
    acls.map(({ principal, permissionType, operation }) =>
      [
        principal,
        nameOf(AclPermissionTypes, permissionType),
        nameOf(AclOperationTypes, operation),
        nameOf(AclResourceTypes, resourceType),
        resourceName,
      ].join(' '),
    ),
  )
  return acls.toSorted()
}

function get(variable: string, path: string): Promise<Response> {
  const signal = AbortSignal.timeout(PATIENCE_MS)
  return fetch(`http://127.0.0.1:${ports[variable]}${path}`, { signal })
}

async function getJson<T>(variable: string, path: string): Promise<T> {
  const response = await get(variable, path)
  if (!response.ok) throw new Error(`GET ${path} on ${variable} gave status ${response.status}`)
  return (await response.json()) as T
}

async function listConnectors() {
  const connectors: Record<string, string[]> = {}
  for (const name of await getJson<string[]>('CONNECT_PORT', '/connectors')) {
    const { connector, tasks } = await getJson<Status>('CONNECT_PORT', `/connectors/${name}/status`)
    connectors[name] = [connector, ...tasks].map(({ state }) => state)
  }
  return connectors
}

async function describeRegistry() {
  const config = await getJson<{ compatibilityLevel: string }>('REGISTRY_PORT', '/config')
  const subjects = await getJson<string[]>('REGISTRY_PORT', '/subjects')
  return { compatibility: config.compatibilityLevel, subjects: subjects.toSorted() }
}

/** The topic has a partition for each broker, and a replica of it on every broker. */
async function produceAndRead(admin: Admin): Promise<void> {
  const ids = Object.keys(expected.brokers).map(Number)
  const replicaAssignment = ids.map((id, partition) => ({
    partition,
    replicas: [id, ...ids.filter((other) => other !== id)],
  }))
  await admin.createTopics({
    topics: [{ topic: PROBE_TOPIC, replicaAssignment }],
    waitForLeaders: false,
  })

  const messages = ids.map((id, partition) => ({ partition, value: `to broker ${id}` }))
  const producer = createClient().producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    allowAutoTopicCreation: false,
  })
  const known = await waitFor([ids.length], async () => [
    (await admin.fetchTopicOffsets(PROBE_TOPIC)).length,
  ])
  if (!Array.isArray(known)) throw new Error(`No offsets: ${JSON.stringify(known)}`)
  await producer.connect()
  await producer.send({ topic: PROBE_TOPIC, messages }).finally(() => producer.disconnect())

  const found = new Set((await readRecords(admin, [PROBE_TOPIC]))[PROBE_TOPIC])
  if (!isDeepStrictEqual(found, new Set(messages.map(({ value }) => value)))) {
    throw new Error(`Produced a record to each broker, but read ${JSON.stringify([...found])}`)
  }
}

async function checkWrongPassword(): Promise<void> {
  const admin = createClient({ ...sasl, password: 'wrong' } as SASLOptions).admin({
    retry: { retries: 0 },
  })
  const outcome = await admin.connect().then(() => 'success', String)
  await admin.disconnect()
  if (!outcome.includes('KafkaJSSASLAuthenticationError')) {
    throw new Error(`Expected a wrong password to be rejected, but found ${outcome}`)
  }
}

const result = await waitFor(expected, () => withAdmin(observeResult))
let details = {}
if (isDeepStrictEqual(result, expected)) {
  if (sasl) await checkWrongPassword()
  await withAdmin(produceAndRead)
  details = await withAdmin(observeDetails)
}
writeFileSync(observationFile, JSON.stringify({ result, details } satisfies Observation))
