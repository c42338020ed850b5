import { PROFILES } from './plan.ts'
import {
  anyText,
  byKind,
  fields,
  flag,
  int,
  list,
  oneOf,
  record,
  refuse,
  text,
  type Shape,
} from './shape.ts'

const MAX_NODES = 15
const MAX_PARTITIONS = 1000
const MAX_MS = 86_400_000

const partitions = list(int(0, MAX_PARTITIONS), 1)
const everyMs = int(1, MAX_MS)
const kind = text

const network = fields({
  minUs: int(0),
  maxUs: int(0),
  tailPermille: int(0, 1000),
  tailFactor: int(1),
  cutPermille: int(0, 1000),
})

const disk = fields({
  fsyncMinUs: int(0),
  fsyncMaxUs: int(0),
  tailPermille: int(0, 1000),
  tailFactor: int(1),
})

const cluster = fields(
  {
    layout: oneOf(['separate', 'combined']),
    brokers: int(1, MAX_NODES),
    controllers: int(1, MAX_NODES),
    properties: record(anyText),
    network,
    disk,
  },
  { racks: int(1, MAX_NODES) },
)

const topic = fields({
  name: text,
  partitions: int(1, MAX_PARTITIONS),
  replicationFactor: int(1, MAX_NODES),
  configs: record(anyText),
})

const permille = int(0, 1000)
const protocol = oneOf([1, 2])

const connectorStep = fields({
  afterMs: int(0, MAX_MS),
  connector: oneOf(['source', 'sink']),
  ask: oneOf(['pause', 'stop', 'resume', 'reset-offsets']),
})

const workload = byKind({
  producer: fields(
    {
      kind,
      name: text,
      topic: text,
      partitions,
      acks: oneOf([-1, 0, 1]),
      idempotent: flag,
      inFlight: int(1, 5),
      everyMs,
      batchRecords: int(1),
      valueBytes: int(0),
      compression: oneOf(['none', 'gzip', 'snappy', 'lz4', 'zstd']),
      keys: int(0),
      requestTimeoutMs: int(1, MAX_MS),
    },
    { probes: flag },
  ),
  reader: fields(
    {
      kind,
      name: text,
      topic: text,
      partitions,
      isolation: oneOf(['read_uncommitted', 'read_committed']),
      everyMs,
    },
    { rack: text },
  ),
  'offsets-watcher': fields({ kind, name: text, topic: text, partitions, everyMs }),
  'lag-watcher': fields({
    kind,
    name: text,
    groupId: text,
    topic: text,
    partitions,
    everyMs,
  }),
  'offset-reset': fields({
    kind,
    name: text,
    groupId: text,
    activeGroupId: text,
    topic: text,
    partitions,
    everyMs,
  }),
  group: fields(
    {
      kind,
      name: text,
      groupId: text,
      topic: text,
      members: int(1, 100),
      assignor: oneOf(['range', 'roundrobin', 'cooperative-sticky']),
      commit: oneOf(['after-processing', 'before-processing']),
      commitEveryMs: int(1, MAX_MS),
      sessionTimeoutMs: int(1, MAX_MS),
      isStatic: flag,
      churnEveryMs: int(0, MAX_MS),
    },
    {
      groupProtocol: oneOf(['classic', 'consumer', 'mixed']),
      churnForMs: int(1, MAX_MS),
      processMs: int(0, MAX_MS),
      poison: oneOf(['block', 'skip', 'dead-letter']),
      late: fields({ members: int(1, 100), afterMs: int(0, MAX_MS) }, { takesOver: flag }),
    },
  ),
  'share-group': fields({
    kind,
    name: text,
    groupId: text,
    topic: text,
    members: int(1, 100),
    records: int(1),
    requestTimeoutMs: int(1, MAX_MS),
  }),
  admin: fields({ kind, name: text, everyMs }),
  connect: fields({ kind, name: text, topic: text, tasks: int(1, 100), everyMs }),
  'connect-group': fields(
    {
      kind,
      name: text,
      topic: text,
      workers: int(1, 15),
      tasks: int(1, 100),
      everyMs,
      exactlyOnce: flag,
      delayMs: int(0, MAX_MS),
    },
    {
      changeEveryMs: int(1, MAX_MS),
      poisonEvery: int(1),
      sinkOutage: fields({ afterMs: int(0, MAX_MS), forMs: int(1, MAX_MS) }),
      misfortune: fields({ line: int(0), how: oneOf(['throw', 'hang']) }),
      steps: list(connectorStep),
      restarts: list(fields({ worker: int(1), afterMs: int(0, MAX_MS), downMs: int(0, MAX_MS) })),
    },
  ),
  kafkajs: fields(
    {
      kind,
      name: text,
      topic: text,
      partitions,
      groupId: text,
      members: int(0, 100),
      idempotent: flag,
      everyMs,
    },
    { transactionalId: text, sessionTimeoutMs: int(1, MAX_MS) },
  ),
  transactional: fields(
    {
      kind,
      name: text,
      transactionalId: text,
      topic: text,
      partitions,
      everyMs,
      records: int(1, 1000),
      valueBytes: int(0),
      transfers: flag,
      openMs: int(0, MAX_MS),
      abortPermille: permille,
      latePermille: permille,
      zombiePermille: permille,
      timeoutMs: int(1, MAX_MS),
      requestTimeoutMs: int(1, MAX_MS),
      protocol,
    },
    { keys: int(1) },
  ),
  copier: fields(
    {
      kind,
      name: text,
      transactionalId: text,
      groupId: text,
      topic: text,
      partitions,
      into: text,
      everyMs,
      valueBytes: int(0),
      abortPermille: permille,
      timeoutMs: int(1, MAX_MS),
      requestTimeoutMs: int(1, MAX_MS),
      protocol,
    },
    { rereadPermille: permille, library: oneOf(['kafkajs']) },
  ),
})

const param: Shape = (value, path) => {
  const isFine = typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)
  if (!isFine) refuse(path, 'a number, a text, true or false', value)
}

const fault = fields(
  { atMs: int(0, MAX_MS), kind: anyText, target: anyText },
  {
    untilMs: int(0, MAX_MS),
    params: record(param),
    atProbe: fields({ name: text, hit: int(1) }),
  },
)

/** What a plan looks like, before its parts are held against each other. */
export const planShape = fields({
  name: text,
  seed: int(0),
  profile: oneOf(PROFILES),
  cluster,
  topics: list(topic),
  workload: list(workload),
  faults: list(fault),
  chaosMs: int(0, MAX_MS),
  healLimitMs: int(1, MAX_MS),
})
