import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import type { Generator } from '../load/generator.ts'
import {
  FIRST_OFFSET,
  type GeneratorResult,
  type Job,
  type ProduceJob,
  type LoadRoute,
} from '../load/job.ts'
import { batchValues, encodeBatch, type PayloadSpec } from '../load/payload.ts'
import type { Network } from '../network/network.ts'
import type { Traffic } from '../network/shaping-proxy.ts'
import { latencyFigures } from '../report/metrics.ts'
import type { BenchRun } from '../report/report.ts'
import {
  openTopic,
  PARTITIONS_PER_REQUEST,
  primeTopic,
  withProducerIds,
  type BenchTopic,
} from './bench-topic.ts'
import { networkLimits, type LoadCase } from './load-case.ts'
import { touchPageCache } from './page-cache.ts'
import { planRoutes } from './routes.ts'
import type { BenchCluster } from './target.ts'
import { expectedEndOffsets, verifyBatches, type ClaimedWrites } from './verify.ts'

const GIB = 2 ** 30
const DEFAULT_MAX_MESSAGE_BYTES = 1_048_588
/** Filling a topic with small batches could otherwise take minutes. */
const FILL = { durationMs: 10_000, connections: 8 }
const RSS_INTERVAL_MS = 500

type Measured = Pick<BenchCluster, 'cpuMs' | 'residentMib' | 'untilQuiet'>

export interface LoadRunOptions<Server = BenchCluster> {
  readonly target: Server
  readonly generator: Generator
  /** The proxy in front of the brokers, if the case limits a link. */
  readonly network: Network | null
  readonly settings: LoadCase
  /** Adds a consumer to a produce workload. */
  readonly measuresEndToEnd: boolean
  /** A warm-up run does not wait for the brokers to be quiet, and has no network limits. */
  readonly isWarmUp: boolean
  /** Whether the clusters are stopped after this run. */
  readonly isLast?: boolean
}

type Measurement = GeneratorResult & {
  readonly brokerCpuMs: number
  readonly rssMib: number
  readonly proxy?: { readonly traffic: Traffic; readonly cpuMs: number }
}

/** Runs one case on a fresh topic, verifies the log and deletes the topic. */
export function runLoad(options: LoadRunOptions): Promise<BenchRun> {
  const { target, settings } = options
  const { compression } = settings
  const values = batchValues(payloadOf(settings))
  // Compression can make a batch slightly larger.
  const batchSizes = [compression, 'none' as const].map(
    (each) => encodeBatch(values, each, settings.keys).length,
  )
  const maxMessageBytes = Math.max(DEFAULT_MAX_MESSAGE_BYTES, 2 * Math.max(...batchSizes))
  const newTopic = {
    partitions: Math.min(settings.partitions, PARTITIONS_PER_REQUEST),
    replicationFactor: settings.replicationFactor,
    configs: { 'max.message.bytes': String(maxMessageBytes), 'cleanup.policy': 'delete' },
  }
  const run = async (name: string): Promise<BenchRun> => {
    const topic = await openTopic(target, name, settings.partitions)
    await primeTopic(target.admin, topic, encodeBatch(values.slice(0, 1), 'none'))
    const { bootstrapServers, security } = target
    const planned = produceJob(options, topic, batchSizes[0]!)
    const routes = settings.idempotent
      ? await withProducerIds(target, planned.routes)
      : planned.routes
    const job = { ...planned, routes, bootstrapServers, security }
    const result = await (settings.workload === 'fetch' ? fetch : produce)(
      options,
      topic,
      job,
      values,
    )
    if (compression === 'none') return result
    const compressionRatio = batchSizes[1]! / batchSizes[0]!
    return { ...result, figures: { ...result.figures, compressionRatio } }
  }
  return target.withTopic(newTopic, run, { isLast: options.isLast })
}

export function payloadOf(settings: LoadCase): PayloadSpec {
  const { recordSize, batchSize, compression, payload, keys } = settings
  return {
    recordBytes: recordSize,
    batchBytes: batchSize,
    compression,
    content: payload,
    hasKeys: keys,
  }
}

/** Throws `ConfigError` if a connection would have too few partitions for a request. */
export function produceJob(
  { settings, measuresEndToEnd }: Omit<LoadRunOptions, 'target'>,
  { name, leaders }: { readonly name: string; readonly leaders: readonly LoadRoute[] },
  batchBytes: number,
): ProduceJob {
  const { partitionsPerRequest } = settings
  const routes = planRoutes(leaders, settings.connections)
  const fewest = Math.min(...routes.map(({ partitions }) => partitions.length))
  if (fewest < partitionsPerRequest) {
    throw new ConfigError(
      `--partitions-per-request is ${partitionsPerRequest}, but a connection has only ${fewest}; raise --partitions or lower --connections`,
    )
  }

  const requestBytes = batchBytes * partitionsPerRequest
  const consumers = measuresEndToEnd ? 1 : settings.consumers
  return {
    kind: 'produce',
    client: settings.client,
    bootstrapServers: '',
    topic: name,
    payload: payloadOf(settings),
    routes,
    partitions: settings.partitions,
    partitionsPerRequest,
    acks: settings.acks,
    inFlight: settings.inFlight,
    durationMs: settings.durationMs,
    maxRequests: Math.floor(settings.maxBytes / settings.replicationFactor / requestBytes),
    rate: settings.rate,
    consumers: Array.from({ length: consumers }, () => planRoutes(leaders, 1)).flat(),
    measuresEndToEnd,
  }
}

async function produce(
  options: LoadRunOptions,
  topic: BenchTopic,
  job: ProduceJob,
  values: readonly Buffer[],
): Promise<BenchRun> {
  const measurement = await measure(options, job)
  const verification = await verifyBatches(
    options.target,
    topic,
    writtenBy(job, measurement, values),
  )
  return { ...toRun(measurement, job), verification }
}

async function fetch(
  options: LoadRunOptions,
  topic: BenchTopic,
  job: ProduceJob,
  values: readonly Buffer[],
): Promise<BenchRun> {
  const { target, settings } = options
  const fillRoutes = planRoutes(topic.leaders, Math.min(FILL.connections, topic.partitions))
  const fill: ProduceJob = {
    ...job,
    client: 'raw',
    routes: fillRoutes,
    durationMs: FILL.durationMs,
  }
  const written = writtenBy(fill, await measure({ ...options, isWarmUp: true }, fill), values)
  const verification = await verifyBatches(target, topic, written)
  const endOffsets = expectedEndOffsets(written)
  // A small --max-bytes can leave partitions without a batch.
  const filled = topic.leaders
    .map((leader) => ({
      ...leader,
      partitions: leader.partitions.filter((partition) => endOffsets[partition]! > FIRST_OFFSET),
    }))
    .filter(({ partitions }) => partitions.length > 0)
  const consumer = planRoutes(filled, settings.connections)
  const routes = Array.from({ length: settings.fanOut }, () => consumer).flat()
  const fetchJob = { ...job, kind: 'fetch', routes, endOffsets } as const
  const measurement = await measure(options, fetchJob)
  if (measurement.records === 0) {
    throw new KafketteError('LOAD', 'no record was fetched during the run; use a longer --duration')
  }
  return { ...toRun(measurement, fetchJob), verification }
}

/** Connecting and disconnecting are not part of the measurement. */
export async function measure(
  { target, generator, network, settings, isWarmUp }: LoadRunOptions<Measured>,
  job: Job,
): Promise<Measurement> {
  await generator.call('prepare', job)
  if (!isWarmUp) await target.untilQuiet()
  const isSaturating = job.kind === 'produce' && job.rate === null
  if (!isWarmUp && isSaturating && settings.brokers !== null)
    await touchPageCache(settings.maxBytes)
  let rssMib = 0
  const sampleRss = (): void => {
    rssMib = Math.max(rssMib, target.residentMib())
  }
  const sampler = setInterval(sampleRss, RSS_INTERVAL_MS)
  const cpuBeforeMs = target.cpuMs()
  const run = async (): Promise<GeneratorResult & Pick<Measurement, 'proxy'>> => {
    if (network === null || isWarmUp) return await generator.call('run')
    const { result, ...proxy } = await network.withLimits(networkLimits(settings), () =>
      generator.call('run'),
    )
    return { ...result, proxy }
  }
  const result = await run().finally(() => clearInterval(sampler))
  const brokerCpuMs = target.cpuMs() - cpuBeforeMs
  sampleRss()
  await generator.call('close')
  return { ...result, brokerCpuMs, rssMib }
}

function writtenBy(
  job: ProduceJob,
  result: GeneratorResult,
  values: readonly Buffer[],
): ClaimedWrites {
  const ackedOffsets = job.acks === '0' ? null : result.ackedOffsets!
  return { values, sentBatches: result.sentBatches!, ackedOffsets }
}

export function toRun(
  measurement: Measurement,
  job: Pick<ProduceJob, 'payload' | 'routes'>,
): BenchRun {
  const { records, elapsedMs, brokerCpuMs, proxy } = measurement
  const bytes = records * job.payload.recordBytes
  const figures = {
    mbPerSecond: bytes / elapsedMs / 1000,
    recordsPerSecond: (records / elapsedMs) * 1000,
    ...latencyFigures('latency', measurement.latency),
    ...latencyFigures('endToEnd', measurement.endToEnd ?? null),
    brokerCpuPercent: (brokerCpuMs / elapsedMs) * 100,
    brokerCpuSecondsPerGib: brokerCpuMs / 1000 / (bytes / GIB),
    brokerRssMib: measurement.rssMib,
    generatorCpuPercent: (measurement.cpuMs / elapsedMs) * 100,
    ...(proxy !== undefined && {
      clientMbitPerSecond: (proxy.traffic.client * 8) / elapsedMs / 1000,
      brokerMbitPerSecond: (proxy.traffic.broker * 8) / elapsedMs / 1000,
      proxyCpuPercent: (proxy.cpuMs / elapsedMs) * 100,
    }),
  }
  return { figures, details: { elapsedMs, records, connections: job.routes.length } }
}
