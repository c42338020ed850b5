// Sends the calls of calls.ts to Apache Kafka's Connect workers and to ours, and compares the
// responses. normalize-response.ts and exceptions.ts list what is ignored, and why.
//
// Java's workers are not deterministic: a response can show a status from the middle of a restart,
// and no request reveals when a restart has ended. So our workers run once, and Java's run up to
// JAVA_RUNS times. Each of our cases must equal that case in a single Java run.
//
// Run with `npm run compare:connect`. KAFKETTE_CASE=offsets selects the cases that contain that
// word, and KAFKETTE_RECORD=1 saves Java's responses for test/wire/connect-rest.test.ts.
import { writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { beforeAll, describe, expect, it } from 'vitest'
import { findKafka } from '../find-kafka.ts'
import { callsFor, CASES } from './calls.ts'
import { EXCEPTIONS, exceptionFor, textOf, type WorkerKind } from './exceptions.ts'
import { brief, type NormalizedResponse } from './normalize-response.ts'
import { javaWorkerStarter, playCases, startOurWorker, type Transcript } from './transcript.ts'

const JAVA_RUNS = 4
const RUN_TIMEOUT_MS = 300_000
const kafka = await findKafka()
const wanted = process.env['KAFKETTE_CASE'] ?? ''
const testCases = Object.keys(CASES).filter((testCase) => testCase.includes(wanted))

describe.skipIf(kafka === null).each([
  ['a standalone worker', 'standalone', 1],
  ['the leader of a group', 'distributed', 1],
  ['a follower in a group', 'distributed', 2],
] as const)('the REST API of %s, compared with Apache Kafka', (_, kind, workers) => {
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

  beforeAll(
    async () => {
      // Both runs mostly wait for rebalances and offset commits, so they can overlap.
      const ownRun = playCases(startOurWorker, kind, workers, testCases)
      let open = testCases
      for (let run = 1; run <= JAVA_RUNS && open.length > 0; run += 1) {
        // A case can depend on the topics and offsets that earlier cases created.
        const prefix = testCases.slice(0, testCases.indexOf(open.at(-1)!) + 1)
        const javaRun = playCases(javaWorkerStarter(kafka!), kind, workers, prefix)
        const [own, transcript] = await Promise.all([ownRun, javaRun])
        ours = own
        for (const testCase of open) java[testCase] = transcript[testCase]!
        open = open.filter((testCase) => differingCalls(testCase).length > 0)
        for (const testCase of open) {
          const [call, answer] = differingCalls(testCase)[0]!
          console.warn(`Java run ${run} differs in "${testCase}": ${call}`, JSON.stringify(answer))
        }
      }
      if (process.env['KAFKETTE_RECORD'] === '1' && workers === 1) saveVectors(kind, java)
    },
    (1 + JAVA_RUNS) * RUN_TIMEOUT_MS,
  )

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

/** Writes one response per line, so that diffs are readable. An exception is saved as null. */
function saveVectors(kind: WorkerKind, transcript: Transcript): void {
  const blocks = Object.entries(transcript).map(([testCase, answers]) => {
    const lines = callsFor(testCase, kind).map(
      (call, at) => `  ${JSON.stringify(exceptionFor(call, kind) ? null : brief(answers[at]!))}`,
    )
    return ` ${JSON.stringify(testCase)}: [\n${lines.join(',\n')}\n ]`
  })
  const file = new URL(`../../vectors/connect-rest-${kind}.json`, import.meta.url)
  writeFileSync(file, `{\n${blocks.join(',\n')}\n}\n`)
}
