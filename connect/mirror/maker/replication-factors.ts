import { ConfigError } from '../../../src/base/errors.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ClusterProbe, FactorUse } from './cluster-probe.ts'
import type { MistakeHandler } from './flows.ts'

/** The replication factors that a flow uses on one cluster. */
export interface FactorCheck {
  readonly flow: {
    readonly plan: { readonly configTopic: string }
    readonly log: WorkerLogger
    readonly onMistake: MistakeHandler
  }
  readonly probe: ClusterProbe
  readonly factors: readonly FactorUse[]
}

/**
 * Rejects with one `ConfigError` that names every replication factor with which a missing topic
 * cannot be created. Clusters that have not responded are skipped. Only the checkpoints and
 * heartbeats topics are optional.
 */
export async function checkFactors(checks: readonly FactorCheck[]): Promise<void> {
  const found = await Promise.all(checks.map(findRejected))
  const byAlias = new Map<string, { probe: ClusterProbe; uses: FactorUse[] }>()
  for (const [index, { probe }] of checks.entries()) {
    const uses = [...(byAlias.get(probe.alias)?.uses ?? []), ...(found[index] ?? [])]
    if (uses.length > 0) byAlias.set(probe.alias, { probe, uses })
  }
  if (byAlias.size === 0) return
  const problems = [...byAlias.values()].map(({ probe, uses }) => describe(probe, uses))
  const problem = `${problems.join(' ')} Lower these settings, or start more brokers.`
  const canMirror = found.flat().every(({ setting }) => /^(checkpoints|heartbeats)\./.test(setting))
  if (!canMirror) throw new ConfigError(problem)
  checks[0]?.flow.onMistake(problem, 'Records are mirrored without these topics')
}

async function findRejected({ flow, probe, factors }: FactorCheck): Promise<readonly FactorUse[]> {
  const verdicts = await Promise.all(factors.map((use) => probe.rejects(use)))
  const rejected = factors.filter((_, index) => verdicts[index])
  const isOnlyRemote = rejected.length === 1 && rejected[0]?.setting === 'replication.factor'
  if (!isOnlyRemote || !(await probe.hasTopic(flow.plan.configTopic))) return rejected
  // The flow has run before, so it can still mirror into the remote topics that exist.
  flow.log.emit('warning', 'warn', `${describe(probe, rejected)} New topics cannot be mirrored.`)
  return []
}

function describe({ alias, brokers }: ClusterProbe, uses: readonly FactorUse[]): string {
  const settings = new Set(uses.map(({ setting, factor }) => `${setting}=${factor}`))
  const count = brokers === 1 ? '1 broker' : `${brokers} brokers`
  return `Cluster "${alias}" has ${count}, too few for ${[...settings].join(', ')}.`
}
