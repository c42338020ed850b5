// Runs failover.scenario.ts for the catalogue, and adds the figures that its report has.
import type { RunViewer } from '../../fixture/dashboard/replay/run-viewer.ts'
import type { RecordedEvent } from '../../fixture/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { expectationsOf } from '../../chaos/scenario-fields.ts'
import { runScenario, type Cluster, type FaultReport, type RunReport } from '../../chaos/index.ts'
import type { Round, Tally } from '../lib/checks.ts'
import { identifierOf } from '../lib/display-names.ts'
import type { LiveTimeline } from '../lib/live-timeline.ts'
import type { ScenarioResult } from '../lib/scenario.ts'
import scenario, { observed } from './failover.scenario.ts'

const TOPIC = 'orders'
const TITLES = ['plain broker', 'active controller']
const TALLY = 'tally'

/** What happened to the partition whose leader was killed. */
interface Takeover {
  readonly killed: number
  partition?: number
  newLeader?: number
  restartedMs?: number
  recoveredMs?: number
  truncatedRecords: number
}

export async function playFailover(
  story: LiveTimeline,
  viewer?: RunViewer,
): Promise<ScenarioResult> {
  const takeovers: Takeover[] = []
  let tally: Tally | undefined
  const count = async (cluster: Cluster): Promise<void> => {
    tally = tallyOf((await cluster.read(TOPIC)).map(({ value }) => value))
  }
  const { runs } = await runScenario(
    {
      ...scenario,
      cluster: { ...scenario.cluster, onEvent: (event) => follow(event, takeovers.at(-1), story) },
      expect: [...expectationsOf(scenario), { name: TALLY, check: count }],
    },
    {
      shrink: 0,
      viewer,
      onProgress: ({ text, atMs }) => {
        if (atMs === null) return
        const [, killed] = /^Broker (\d+) can no longer replicate/.exec(text) ?? []
        if (killed !== undefined) takeovers.push({ killed: Number(killed), truncatedRecords: 0 })
        const current = takeovers.at(-1)
        if (current !== undefined && text.endsWith(' restarts')) current.restartedMs = atMs
        story.log(text)
      },
    },
  )
  const [{ error, violation, checks, faults }] = runs as [RunReport]
  const problem = error ?? (violation?.kind === 'check' ? undefined : violation?.summary)
  if (problem !== undefined) throw new KafketteError('SCENARIO_FAILED', problem)
  return {
    tally,
    rounds: takeovers.map((each, index) => roundOf(each, faults[index] as FaultReport, index)),
    checks: checks
      .filter(({ name, passed }) => name !== TALLY || !passed)
      .map((check) => ({ ...check, name: identifierOf(check.name) })),
  }
}

function follow(event: RecordedEvent, takeover: Takeover | undefined, story: LiveTimeline): void {
  if (takeover === undefined) return
  if (event.kind === 'controller.leader-elected' && event.fields.topic === TOPIC) {
    const { partition, leader } = event.fields
    if (takeover.newLeader !== undefined || leader < 0) return
    Object.assign(takeover, { partition, newLeader: leader, recoveredMs: performance.now() })
    story.log(`Broker ${leader} was elected leader of ${TOPIC}-${partition} from the ISR`)
  } else if (event.kind === 'replica.truncated' && event.fields.topic === TOPIC) {
    const { partition, from, to } = event.fields
    if (event.node !== `broker-${takeover.killed}` || to >= from) return
    takeover.truncatedRecords += from - to
    story.log(
      `Broker ${takeover.killed} truncated ${from - to} unacknowledged record${from - to === 1 ? '' : 's'} of ${TOPIC}-${partition}`,
    )
  }
}

function roundOf(takeover: Takeover, { endedMs }: FaultReport, index: number): Round {
  const { killed, partition, newLeader = -1, restartedMs = 0, recoveredMs = 0 } = takeover
  const acks = observed.acked.filter((ack) => ack.partition === partition).map(({ atMs }) => atMs)
  const lastBeforeMs = acks.findLast((atMs) => atMs < recoveredMs) ?? recoveredMs
  const firstAfterMs = acks.find((atMs) => atMs >= recoveredMs) ?? recoveredMs
  return {
    title: TITLES[index] ?? '',
    killed,
    partition: `${TOPIC}-${partition}`,
    newLeader,
    unavailableMs: firstAfterMs - lastBeforeMs,
    truncatedRecords: takeover.truncatedRecords,
    backInIsrMs: (endedMs ?? restartedMs) - restartedMs,
  }
}

function tallyOf(values: readonly (string | null)[]): Tally {
  const { acked, failedSends, consumed } = observed
  const stored = new Set(values)
  const countRepeated = (all: readonly unknown[]): number =>
    [...Map.groupBy(all, (value) => value).values()].filter(({ length }) => length > 1).length
  return {
    acked: acked.length,
    readBack: stored.size,
    lost: acked.filter(({ value }) => !stored.has(value)).length,
    duplicated: countRepeated(values),
    unknownOutcome: failedSends,
    consumedByGroup: new Set(consumed).size,
    redelivered: countRepeated(consumed),
  }
}
