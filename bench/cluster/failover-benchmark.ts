import { setTimeout as sleep } from 'node:timers/promises'
import { Generator } from '../load/generator.ts'
import type { Acks, ClientName } from '../load/job.ts'
import { batchValues, type Compression } from '../load/payload.ts'
import { latencyFigures } from '../report/metrics.ts'
import { caseResult, type Report, type BenchRun } from '../report/report.ts'
import { alternate, type BenchSession } from './session.ts'
import { leadersOf, openTopic } from './bench-topic.ts'
import { checkReplicationFactor } from './load-case.ts'
import type { BenchCluster } from './target.ts'
import { verifyNumbered } from './verify.ts'

/** The load runs for this long before the leader is stopped, and after the election. */
const STEADY_MS = 500

export interface FailoverSettings {
  readonly client: ClientName
  readonly recordSize: number
  readonly compression: Compression
  readonly acks: Acks
  readonly rate: number
  readonly replicationFactor: number
  /** Null for an external cluster, as are `signal` and `controller`. */
  readonly brokers: number | null
  readonly signal: 'kill' | 'term' | null
  /** Whether the partition leader is also the active controller. */
  readonly controller: boolean | null
  /** How long to wait for a new leader. */
  readonly timeoutMs: number
}

/** Stops a partition's leader under load. On an external cluster, the user stops it. */
export async function runFailoverBenchmark(
  session: BenchSession,
  settings: FailoverSettings,
): Promise<Report> {
  checkReplicationFactor(settings.replicationFactor, settings.brokers)
  const name = session.isExternal
    ? 'leader stopped by the user'
    : `SIG${settings.signal!.toUpperCase()} of the leader`
  const heading = { name, settings: { ...settings } }
  session.checkPlan('failover', [heading])
  await using generator = new Generator(session.signal)
  const sides = await session.withTargets(settings.brokers, async (targets) => {
    const runs = await alternate(session, targets, (target) =>
      failOver(session, target, generator, settings),
    )
    return targets.map(({ name }, index) => ({ name, warmUp: null, runs: runs[index]! }))
  })
  return session.report('failover', [caseResult(heading, sides)])
}

async function failOver(
  session: BenchSession,
  target: BenchCluster,
  generator: Generator,
  settings: FailoverSettings,
): Promise<BenchRun> {
  const { client, acks, rate, replicationFactor, compression } = settings
  const payload = { recordBytes: settings.recordSize, batchBytes: 0, compression }
  const placement = session.isExternal
    ? { partitions: 1, replicationFactor }
    : { assignments: [await chooseReplicas(target, settings)] }
  const configs = { 'min.insync.replicas': String(Math.min(2, replicationFactor - 1)) }
  return await target.withTopic({ ...placement, configs }, async (topic) => {
    const old = (await openTopic(target, topic, 1)).leaders[0]!
    const { bootstrapServers, security } = target
    await generator.call('prepare', {
      kind: 'failover',
      client,
      bootstrapServers,
      security,
      topic,
      payload,
      acks,
      rate,
    })
    const stopLeader = async (): Promise<void> => {
      if (!session.isExternal) {
        return await target.stopBroker(old.id, settings.signal === 'kill' ? 'SIGKILL' : 'SIGTERM')
      }
      session.progress(`Stop broker ${old.id} (${old.host}:${old.port}) now. It leads ${topic}-0.`)
    }
    let leader = old.id
    const hasNewLeader = async (): Promise<boolean> => {
      leader = (await leadersOf(target.admin, topic))[0] ?? -1
      return leader !== old.id && leader !== -1
    }
    const disrupt = async (): Promise<number> => {
      await sleep(STEADY_MS, null, { signal: session.signal })
      const stoppedMs = performance.now()
      const elected = target.until('elect a new leader', hasNewLeader, settings.timeoutMs)
      const [electedMs] = await Promise.all([elected.then(() => performance.now()), stopLeader()])
      await sleep(STEADY_MS, null, { signal: session.signal })
      await generator.call('stop')
      return session.isExternal ? Number.NaN : electedMs - stoppedMs
    }
    const [result, electionMs] = await Promise.all([generator.call('run'), disrupt()])
    await generator.call('close')
    const [value] = batchValues(payload)
    const verification = await verifyNumbered(
      target,
      { topic, leader },
      value!,
      result.ackedOffsets![0]!,
    )
    if (!session.isExternal) await target.restartBroker(old.id)
    const figures = {
      unavailableMs: result.longestGapMs,
      electionMs,
      ...latencyFigures('latency', result.latency),
    }
    return {
      figures,
      details: { elapsedMs: result.elapsedMs, records: result.records },
      verification,
    }
  })
}

/** Losing the active controller too makes a failover slower, so the replicas are not random. */
async function chooseReplicas(
  target: BenchCluster,
  settings: FailoverSettings,
): Promise<readonly number[]> {
  const { leaderId } = await target.admin.quorum.describe()
  const others = Array.from({ length: settings.brokers! }, (_, index) => index + 1).filter(
    (id) => id !== leaderId,
  )
  const ids = settings.controller ? [leaderId, ...others] : [...others, leaderId]
  return ids.slice(0, settings.replicationFactor)
}
