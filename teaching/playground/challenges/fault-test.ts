import type { RecordLedger } from '../../ledger/record-ledger.ts'
import type { Fault, SimBackend } from '../../../scenarios/simulator/index.ts'
import { TOPIC } from '../sandbox/sandbox-activity.ts'
import type { SandboxProducer } from '../sandbox/sandbox-producer.ts'
import { findDuplicated, findMissing } from './comparisons.ts'
import type { ChallengeEvidence } from './evidence.ts'

const LEADER = `leader(${TOPIC}-0)`
const FOLLOWER = `follower(${TOPIC}-0,0)`
const SEND_EVERY_MS = 250
const SENDING_MS = 44_000
/** Longer than `delivery.timeout.ms`, so that every send has a result by then. */
const LIMIT_MS = SENDING_MS + 65_000

/** The most records that a test and the fastest producer can send together. */
export const TEST_RECORDS = (LIMIT_MS / 1000) * 25

const STEPS: readonly { readonly text: string; readonly faults: readonly Fault[] }[] = [
  {
    text: "The leader's responses are lost.",
    faults: [1000, 2500, 4000].map((atMs) => ({ kind: 'lose-responses', target: LEADER, atMs })),
  },
  {
    text: 'The leader is cut off from its followers.',
    faults: [
      { kind: 'cut', target: LEADER, atMs: 6000, untilMs: 18_000, params: { peers: 'brokers' } },
    ],
  },
  {
    text: "The leader's disk is erased.",
    faults: [{ kind: 'wipe-disk', target: LEADER, atMs: 17_900, untilMs: 22_000 }],
  },
  {
    text: 'A follower is killed, and falls behind.',
    faults: [{ kind: 'crash', target: FOLLOWER, atMs: 29_000, untilMs: 36_000 }],
  },
  {
    text: 'The other two brokers are killed, and the follower returns first.',
    faults: [FOLLOWER, LEADER].map((target) => ({
      kind: 'crash',
      target,
      atMs: 35_900,
      untilMs: SENDING_MS,
    })),
  },
]

export interface TestResult {
  readonly isPassed: boolean
  readonly text: string
}

/** Sends records of its own through the student's producer, during a fixed series of faults. */
export class FaultTest {
  /** A sentence that describes the current step. */
  progress = 'The test is starting.'
  readonly #backend: SimBackend
  readonly #startMs: number
  readonly #firstId: number
  /** Null until the last record has been sent. */
  #lastId: number | null = null

  constructor(backend: SimBackend, producer: SandboxProducer, ledger: RecordLedger) {
    this.#backend = backend
    this.#startMs = backend.nowMs()
    this.#firstId = ledger.lastId + 1
    for (let atMs = 0; atMs < SENDING_MS; atMs += SEND_EVERY_MS)
      this.#at(atMs, () => producer.send())
    for (const [index, { text, faults }] of STEPS.entries()) {
      for (const fault of faults) {
        this.#at(fault.atMs, () => {
          this.progress = `Fault ${index + 1} of ${STEPS.length}: ${text}`
          backend.inject({ ...fault })
        })
      }
    }
    this.#at(SENDING_MS, () => {
      this.progress = 'The faults have ended. The test is waiting for the cluster to recover.'
      this.#lastId = ledger.lastId
    })
  }

  /** Null until the cluster has recovered and the result is certain. */
  result(readEvidence: () => ChallengeEvidence | null): TestResult | null {
    const lastId = this.#lastId
    const isOverdue = this.#backend.nowMs() - this.#startMs >= LIMIT_MS
    const problem = lastId === null ? null : this.#backend.pending()
    if (lastId === null || (problem !== null && !isOverdue)) return null
    const evidence = problem === null ? readEvidence() : null
    if (evidence === null) {
      return { isPassed: false, text: `The cluster did not recover: ${problem?.reason}.` }
    }
    const isOfTest = ({ id }: { readonly id: number }): boolean =>
      id >= this.#firstId && id <= lastId
    const acknowledged = evidence.acknowledged.filter(isOfTest)
    const log = evidence.logs.flat().filter(isOfTest)
    const sent = lastId - this.#firstId + 1
    if (!isOverdue && (acknowledged.length < sent || log.some((each) => !each.isCommitted))) {
      return null
    }
    const problems = [
      findMissing(acknowledged, log),
      findDuplicated(log),
      acknowledged.length < sent
        ? `Not acknowledged: ${sent - acknowledged.length} records.`
        : null,
    ].filter((text) => text !== null)
    if (problems.length > 0) return { isPassed: false, text: problems.join(' ') }
    return {
      isPassed: true,
      text: `Each of the test's ${sent} records is in the log exactly once.`,
    }
  }

  #at(atMs: number, fn: () => void): void {
    this.#backend.world.scheduler.after(atMs * 1000, 'challenge.test', fn)
  }
}
