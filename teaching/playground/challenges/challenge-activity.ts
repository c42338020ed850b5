import type { Action, ActivityState, CatalogueEntry } from '../../model/playground.ts'
import type { ChallengeState } from '../../model/sandbox.ts'
import { present } from '../../../src/base/assert.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import type { Activity, ActivityStage } from '../activity.ts'
import { SandboxActivity, TOPIC } from '../sandbox/sandbox-activity.ts'
import { CHALLENGES, type Challenge } from './challenges.ts'
import { ClientRecords, readLogs, type ChallengeEvidence } from './evidence.ts'
import { FaultTest, TEST_RECORDS } from './fault-test.ts'

/** The checkers need every record, so a challenge limits their number instead of their age. */
const RECORD_LIMIT = 10_000
const JUDGE_EVERY_US = 1_000_000

export function listChallenges(): readonly CatalogueEntry[] {
  return CHALLENGES.map(({ name, title, summary }) => ({ name, title, summary }))
}

export function challengeFactory(name: string, seed: number): () => Activity {
  const challenge = CHALLENGES.find((each) => each.name === name)
  if (challenge !== undefined) return () => new ChallengeActivity(challenge, seed)
  const names = CHALLENGES.map((each) => each.name)
  throw new ConfigError(`Unknown challenge ${JSON.stringify(name)}${didYouMean(name, names)}`)
}

/** A sandbox with one partition, which b1 leads at first, and a checker that watches it. */
class ChallengeActivity implements Activity {
  readonly stage: ActivityStage
  readonly #challenge: Challenge
  readonly #records = new ClientRecords()
  readonly #activity: SandboxActivity
  #test: FaultTest | null = null
  #verdict: ChallengeState['verdict'] = 'open'
  #evidence: string | null = null
  /** The burst of incidents, and the number of anomalies, that the checker saw last. */
  #judgedBurst = 0
  #judgedAnomalies = 0

  constructor(challenge: Challenge, seed: number) {
    const { producer, consumer } = challenge
    const configs = {
      'retention.ms': '-1',
      'segment.ms': '86400000',
      'min.insync.replicas': '2',
      ...challenge.topic,
    }
    this.#challenge = challenge
    this.#activity = new SandboxActivity(seed, {
      topic: { name: TOPIC, replicas: [[1, 2, 3]], configs },
      producer,
      consumer,
      listener: this.#records,
      recordLimit: RECORD_LIMIT,
    })
    this.stage = this.#activity.stage
    this.#judgeLater()

    // The run pauses at an incident, where the verdict has to agree with the counter.
    this.stage.backend.world.afterStep(() => {
      if (this.burst === this.#judgedBurst || challenge.judge === 'fault-test') return
      this.#judgedBurst = this.burst
      this.#judge()
    })
  }

  get phase(): Activity['phase'] {
    return this.#activity.phase
  }

  get burst(): number {
    return this.#activity.burst
  }

  apply(action: Action): void {
    if (this.#test !== null) throw new ConfigError('Wait until the test has ended')
    if (!this.#challenge.allowed.some((kind) => kind === action.kind)) {
      throw new ConfigError(`This challenge does not allow the action "${action.kind}"`)
    }
    if (action.kind === 'set-topic' && action.name === 'cleanup.policy') {
      throw new ConfigError('A challenge does not allow compaction')
    }
    if (action.kind === 'run-test') this.#startTest()
    else this.#activity.apply(action)
  }

  state(): ActivityState {
    const { title, goal, hints, explanation, judge, allowed } = this.#challenge
    const state = this.#activity.sandbox.state()
    const challenge: ChallengeState = {
      title,
      goal,
      hints,
      hasTest: judge === 'fault-test',
      verdict: this.#verdict,
      evidence: this.#test?.progress ?? this.#evidence,
      explanation: this.#verdict === 'solved' ? explanation : null,
    }
    const topics = state.topics.map((topic) => ({
      ...topic,
      settings: { ...topic.settings, 'cleanup.policy': undefined },
    }))
    return { sandbox: { ...state, topics, challenge, allowed } }
  }

  #startTest(): void {
    const { sandbox, producer } = this.#activity
    const { ledger } = sandbox.counter
    if (ledger.lastId + TEST_RECORDS > RECORD_LIMIT) {
      throw new ConfigError('This run has too many records for another test. Restart it.')
    }
    this.#test = new FaultTest(this.stage.backend, present(producer, 'the producer'), ledger)
    this.#verdict = 'testing'
  }

  #judgeLater(): void {
    this.stage.backend.world.scheduler.after(JUDGE_EVERY_US, 'challenge.judge', () => {
      this.#judge()
      this.#judgeLater()
    })
  }

  #judge(): void {
    const { judge } = this.#challenge
    if (judge === 'fault-test') {
      const result = this.#test?.result(() => this.#readEvidence()) ?? null
      if (result === null) return
      this.#test = null
      this.#verdict = result.isPassed ? 'solved' : 'failed'
      this.#evidence = result.text
      return
    }

    // A checker reads the whole log, which is worth it only once a counter has moved.
    const anomalies = this.#countAnomalies()
    const isUpToDate = this.#verdict === 'solved' && anomalies === this.#judgedAnomalies
    const evidence = anomalies === 0 || isUpToDate ? null : this.#readEvidence()
    if (evidence === null) return

    this.#judgedAnomalies = anomalies
    this.#evidence = judge(evidence) ?? this.#evidence
    if (this.#evidence !== null) this.#verdict = 'solved'
  }

  #countAnomalies(): number {
    const { counts, groups } = this.#activity.sandbox.state()
    return groups.reduce((sum, { skipped }) => sum + skipped, counts.lost + counts.duplicated)
  }

  #readEvidence(): ChallengeEvidence | null {
    const { backend } = this.stage
    const { acknowledged, processed } = this.#records
    const logs = readLogs(backend, TOPIC)
    if (logs === null) return null
    const delivered = new Map(
      [...processed].map(([group, records]) => [
        group,
        [...records.values(), ...this.#activity.sandbox.heldBy(group)],
      ]),
    )
    return { backend, topic: TOPIC, acknowledged, delivered, logs }
  }
}
