import { apis } from '../../src/wire/messages/index.ts'
import type { Input } from '../../src/wire/schema.ts'
import { CASES } from './cases/index.ts'
import type { TestCase } from './case.ts'
import type { Difference } from './differences.ts'
import { normalForm } from './normal-form.ts'
import { judge, type Play } from './retry-differences.ts'
import {
  hasError,
  isEncodable,
  prepareCluster,
  RETRY_MS,
  runStep,
  type AnyApi,
} from './setup-steps.ts'
import { bothOutcomes, SILENCE_MS, type Outcome, type Target, type VersionRange } from './target.ts'
import type { Tolerated, ToleratedList } from './tolerated.ts'
import { bodyOfVersion, variationsOf } from './variations.ts'

export type PairState = 'equal' | 'tolerated' | 'open' | 'different' | 'not served' | 'not compared'

export interface FoundDifference extends Difference {
  readonly case: string
  readonly tolerated: Tolerated | null
}

/** The result for one version of one API. */
export interface Pair {
  readonly key: number
  readonly api: string
  readonly version: number
  readonly state: PairState
  readonly cases: number
  readonly differences: readonly FoundDifference[]
  /** Differences that disappeared when the case was repeated. */
  readonly unsteady: readonly FoundDifference[]
}

export interface ComparisonOptions {
  readonly kafka: Target
  readonly ours: Target
  readonly tolerated: ToleratedList
  /** The API keys to compare. An empty set means all. */
  readonly keys: ReadonlySet<number>
  /** Runs only the hand-written cases, on the oldest and newest version of each API. */
  readonly isShort: boolean
  readonly onPair: (done: number, of: number, pair: Pair) => void
}

interface Wanted {
  readonly api: AnyApi
  readonly version: number
  readonly isServed: boolean
}

/** Sends the same requests to both clusters, version by version, and compares the responses. */
export class Comparison {
  readonly #options: ComparisonOptions
  #caseNumber = 0

  constructor(options: ComparisonOptions) {
    this.#options = options
  }

  async run(): Promise<readonly Pair[]> {
    const wanted = await this.#wanted()
    for (const target of this.#targets) await prepareCluster(target)
    const pairs: Pair[] = []
    for (const one of wanted) {
      const pair = await this.#comparePair(one)
      pairs.push(pair)
      this.#options.onPair(pairs.length, wanted.length, pair)
    }
    return pairs
  }

  /** Lists every API version that Apache Kafka serves, whether advertised or not. */
  async #wanted(): Promise<readonly Wanted[]> {
    const { kafka, ours, keys, isShort } = this.#options
    const theirs = merged(await kafka.versions('broker'), await kafka.versions('controller'))
    const own = merged(await ours.versions('broker'), await ours.versions('controller'))
    const wanted: Wanted[] = []
    for (const api of apis as readonly AnyApi[]) {
      const range = theirs.get(api.key) ?? UNADVERTISED.get(api.key)
      if (range === undefined || (keys.size > 0 && !keys.has(api.key))) continue
      // Old Produce versions are advertised for librdkafka's sake, but are not served.
      const min = Math.max(range.min, api.request.validVersions[0])
      const served = own.get(api.key) ?? UNADVERTISED.get(api.key)
      for (let version = min; version <= range.max; version += 1) {
        if (isShort && version !== min && version !== range.max) continue
        const isServed = served !== undefined && version >= served.min && version <= served.max
        wanted.push({ api, version, isServed })
      }
    }
    return wanted
  }

  async #comparePair({ api, version, isServed }: Wanted): Promise<Pair> {
    const about = { key: api.key, api: api.name, version }
    const testCases = CASES.get(api.key)
    if (!isServed || testCases === undefined) {
      return { ...about, state: 'not served', cases: 0, differences: [], unsteady: [] }
    }
    const differences: FoundDifference[] = []
    const unsteady: FoundDifference[] = []
    let cases = 0
    for (const testCase of this.#casesOf(testCases, api, version)) {
      const play = (): Promise<Play | null> => this.#play(testCase, api, version)
      const first = await play()
      if (first === null) continue
      cases += 1
      const found = (difference: Difference): FoundDifference => {
        const tolerated = this.#options.tolerated.find(api.name, version, testCase.name, difference)
        return { ...difference, case: testCase.name, tolerated }
      }
      const judged = await judge(first, play, (difference) => found(difference).tolerated !== null)
      differences.push(...judged.differences.map(found))
      unsteady.push(...judged.unsteady.map(found))
    }
    const state = cases === 0 ? 'not compared' : stateOf(differences)
    return { ...about, state, cases, differences, unsteady }
  }

  #casesOf(testCases: readonly TestCase[], api: AnyApi, version: number): readonly TestCase[] {
    const { fields } = api.request
    return testCases.flatMap((testCase) => {
      const own = { ...testCase, body: bodyOfVersion(testCase.body, fields, version) }
      if (this.#options.isShort || testCase.isVaried === false) return [own]
      return [own, ...variationsOf(own, fields, version)]
    })
  }

  /** Returns null if the body cannot be encoded in this version. */
  async #play(testCase: TestCase, api: AnyApi, version: number): Promise<Play | null> {
    this.#caseNumber += 1
    const caseNumber = this.#caseNumber
    const { kafka, ours } = this.#options
    const bodies = await Promise.all(
      this.#targets.map((target) => this.#bodyFor(testCase, target, caseNumber)),
    )
    const [theirBody, ourBody] = bodies
    if (theirBody === undefined || ourBody === undefined) return null
    if (!isEncodable(api, version, theirBody) || !isEncodable(api, version, ourBody)) return null
    const mayBeSilent = testCase.mayBeSilent === true
    const timeoutMs = mayBeSilent ? SILENCE_MS : undefined
    const theirs = kafka.send(api, version, theirBody, testCase.listener, timeoutMs)
    const own = ours.send(api, version, ourBody, testCase.listener, timeoutMs)
    const outcomes = await (mayBeSilent ? bothOutcomes(theirs, own) : Promise.all([theirs, own]))
    await this.#retryIfNotReady(testCase, api, version, outcomes, [theirBody, ourBody])
    // A late response would be mistaken for the response to the next request.
    if (outcomes.some(({ kind }) => kind === 'silent'))
      for (const target of this.#targets) target.close()
    return {
      caseNumber,
      kafka: normalForm(api, version, outcomes[0], kafka, caseNumber, testCase.isOrdered),
      ours: normalForm(api, version, outcomes[1], ours, caseNumber, testCase.isOrdered),
    }
  }

  /** Retries if only one cluster returned a transient error, such as for a newly elected leader. */
  async #retryIfNotReady(
    testCase: TestCase,
    api: AnyApi,
    version: number,
    outcomes: [Outcome, Outcome],
    bodies: readonly Input<unknown>[],
  ): Promise<void> {
    for (let attempt = 0; attempt < MAX_RETRIES; attempt += 1) {
      const [kafka, ours] = outcomes.map((outcome) => hasError(outcome, NOT_READY))
      if (kafka === ours) return
      const index = kafka === true ? 0 : 1
      const [target, body] = [this.#targets[index], bodies[index]]
      if (target === undefined || body === undefined) return
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
      outcomes[index] = await target.send(api, version, body, testCase.listener)
    }
  }

  async #bodyFor(testCase: TestCase, target: Target, caseNumber: number): Promise<Input<unknown>> {
    for (const topic of testCase.topics ?? []) await target.needTopic(topic, caseNumber)
    for (const step of testCase.before ?? []) await runStep(step, target, caseNumber)
    return target.fill(testCase.body, caseNumber)
  }

  get #targets(): readonly Target[] {
    return [this.#options.kafka, this.#options.ours]
  }
}

/** A broker without a telemetry exporter omits these from ApiVersions, but still responds. */
const UNADVERTISED: ReadonlyMap<number, VersionRange> = new Map(
  [71, 72].map((key) => [key, { min: 0, max: 0 }]),
)

const MAX_RETRIES = 40
/** NOT_LEADER_OR_FOLLOWER, COORDINATOR_LOAD_IN_PROGRESS, CONCURRENT_TRANSACTIONS. */
const NOT_READY = /"errorCode":(6|14|51)\b/

function stateOf(differences: readonly FoundDifference[]): PairState {
  if (differences.length === 0) return 'equal'
  if (differences.some(({ tolerated }) => tolerated === null)) return 'different'
  return differences.some(({ tolerated }) => tolerated?.isOpen === true) ? 'open' : 'tolerated'
}

function merged(
  one: ReadonlyMap<number, VersionRange>,
  other: ReadonlyMap<number, VersionRange>,
): ReadonlyMap<number, VersionRange> {
  const both = new Map(one)
  for (const [key, range] of other) {
    const known = both.get(key)
    both.set(key, {
      min: Math.min(range.min, known?.min ?? range.min),
      max: Math.max(range.max, known?.max ?? range.max),
    })
  }
  return both
}
