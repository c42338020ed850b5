// Sends the calls of calls.ts to Apache Kafka's Connect workers and to ours, and compares the
// responses. normalize-response.ts and exceptions.ts list what is ignored, and why.
//
// Java's workers are not deterministic: a response can show a status from the middle of a restart,
// and no request reveals when a restart has ended. So our workers run once, and Java's run up to
// JAVA_RUNS times. Each of our cases must equal that case in a single Java run.
//
// Java's responses are recorded, and its workers run only when the calls or the release change. If
// only the digest of a validation differs, KAFKETTE_RECORD=1 shows the whole difference.
//
// Run with `npm run compare:connect`. KAFKETTE_CASE=offsets selects the cases that contain that word.
// @module-tag core
import { isDeepStrictEqual } from 'node:util'
import { beforeAll, describe, expect, it } from 'vitest'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { Recording } from '../../../tools/recording.ts'
import { callsFor, CASES } from './calls.ts'
import { EXCEPTIONS, exceptionFor, textOf } from './exceptions.ts'
import { brief, type NormalizedResponse } from './normalize-response.ts'
import { javaWorkerStarter, playCases, startOurWorker, type Transcript } from './transcript.ts'

const JAVA_RUNS = 4
const wanted = process.env['KAFKETTE_CASE'] ?? ''
const testCases = Object.keys(CASES).filter((testCase) => testCase.includes(wanted))
let liveRun = Promise.resolve()

describe.concurrent.each([
  ['a standalone worker', 'standalone', 'standalone', 1],
  ['the leader of a group', 'leader', 'distributed', 1],
  ['a follower in a group', 'follower', 'distributed', 2],
] as const)('the REST API of %s, compared with Apache Kafka', (_, role, kind, workers) => {
  const recording = new Recording<NormalizedResponse>({
    name: `connect-rest-${role}`,
    command: 'npm run compare:connect',
    sources: ['test/comparison/connect/{normalize-response,play,transcript}.ts'],
    cases: [workers, Object.keys(CASES).map((testCase) => [testCase, callsFor(testCase, kind)])],
  })
  let ours: Transcript
  const java: Transcript = {}

  /** The responses that must be equal, keyed by the position and text of their calls. */
  function compared(transcript: Transcript, testCase: string): Record<string, NormalizedResponse> {
    const entries = callsFor(testCase, kind).flatMap((call, at) =>
      exceptionFor(call, kind) || contains(java[testCase]![at]!, call.staleInKafka)
        ? []
        : [[`${at} ${textOf(call)}`, transcript[testCase]![at]!] as const],
    )
    return Object.fromEntries(entries)
  }

  function differingCalls(testCase: string): [call: string, answer: NormalizedResponse][] {
    const own = compared(ours, testCase)
    const theirs = Object.entries(compared(java, testCase))
    return theirs.filter(([call, answer]) => !isDeepStrictEqual(answer, own[call]))
  }

  function titlesOf(testCase: string): string[] {
    return callsFor(testCase, kind).map(
      ({ method, path }, at) => `${testCase}, ${at}: ${method} ${path}`,
    )
  }

  async function runBoth(): Promise<void> {
    const startJavaWorker = javaWorkerStarter(await ApacheKafka.find())
    // Both runs mostly wait for rebalances and offset commits, so they can overlap.
    const ownRun = playCases(startOurWorker, kind, workers, testCases)
    let open = testCases
    for (let run = 1; run <= JAVA_RUNS && open.length > 0; run += 1) {
      // A case can depend on the topics and offsets that earlier cases created.
      const prefix = testCases.slice(0, testCases.indexOf(open.at(-1)!) + 1)
      const javaRun = playCases(startJavaWorker, kind, workers, prefix)
      const [own, transcript] = await Promise.all([ownRun, javaRun])
      ours = own
      for (const testCase of open) java[testCase] = transcript[testCase]!
      open = open.filter((testCase) => differingCalls(testCase).length > 0)
      for (const testCase of open) {
        const [call, answer] = differingCalls(testCase)[0]!
        console.warn(`Java run ${run} differs in "${testCase}": ${call}`, JSON.stringify(answer))
      }
    }
    if (wanted !== '') return
    const responses = testCases.flatMap((testCase) =>
      titlesOf(testCase).map((title, at) => [title, brief(java[testCase]![at]!)] as const),
    )
    recording.save(Object.fromEntries(responses))
  }

  beforeAll(async () => {
    const recorded = wanted === '' ? recording.load() : null
    if (recorded === null) {
      // Java's workers vary more under load, so one group of them runs at a time.
      liveRun = liveRun.then(runBoth, runBoth)
      return liveRun
    }
    ours = await playCases(startOurWorker, kind, workers, testCases)
    for (const testCase of testCases) {
      ours[testCase] = ours[testCase]!.map(brief)
      java[testCase] = titlesOf(testCase).map((title) => recorded[title]!)
    }
  })

  it.each(testCases)('%s', (testCase) => {
    expect(compared(ours, testCase)).toEqual(compared(java, testCase))
    const stale = callsFor(testCase, kind).filter(
      (call, at) => call.staleInKafka !== undefined && !contains(ours[testCase]![at]!, call.until),
    )
    expect(stale).toEqual([])
  })

  it.skipIf(wanted !== '')('needs every exception that is listed', () => {
    const differing = new Set(
      testCases.flatMap((testCase) =>
        callsFor(testCase, kind)
          .filter((__, at) => !isDeepStrictEqual(ours[testCase]![at], java[testCase]![at]))
          .map(textOf),
      ),
    )
    const listed = EXCEPTIONS.filter(({ only = kind }) => only === kind)
    expect(listed.map(({ call }) => call).filter((call) => !differing.has(call))).toEqual([])
  })
})

function contains(answer: NormalizedResponse, text: string | undefined): boolean {
  return text !== undefined && JSON.stringify(answer).includes(text)
}
