// Chooses the likely cause: a finding qualifies only if some evidence links it to the failure.
import { exceptionClassOf } from '../../../src/client/exception-classes.ts'
import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'
import { ABSENCES } from './absences.ts'
import { apisSince, namesInFailure, type Activity } from './activity.ts'
import { EARLIER_TEST, FENCED_SERVICE, POSSIBLE_EARLIER_TEST } from './earlier-tests.ts'
import { MISSED_RECORDS } from './missed-records.ts'
import { EXPIRED_IN_PAUSE, followsFromPause, TIMED_OUT_IN_PAUSE, TIMEOUT } from './pauses.ts'
import { REJECTIONS } from './rejections.ts'
import type { FailedTestFinding, FailedTestRule } from './row.ts'
import { SERVER_ERRORS } from './server-errors.ts'

/** An earlier cause can bring about a later one, as a failed login leaves a topic without records. */
export const FAILED_TEST: readonly FailedTestRule[] = [
  SERVER_ERRORS,
  EXPIRED_IN_PAUSE,
  REJECTIONS,
  TIMED_OUT_IN_PAUSE,
  EARLIER_TEST,
  MISSED_RECORDS,
  FENCED_SERVICE,
  ABSENCES,
  POSSIBLE_EARLIER_TEST,
].flat()

/** The causes that are errors. A negative test provokes them on purpose. */
const ERRORS = new Set([...SERVER_ERRORS, ...REJECTIONS].map(({ cause }) => cause))
const HANDSHAKE_APIS = /^(ApiVersions|Sasl.*)$/
/** With these causes a client gets no error code, so it can report only a failed connection. */
const UNREACHABLE = new Set([
  'security-protocol',
  'unsupported-version',
  'refused-connection',
  'offline-partition',
])
const CONNECTION_FAILURE =
  /ECONN(REFUSED|RESET)|connection.?(error|refused|reset|closed)|closed connection|NoBrokersAvailable|broker transport failure/i
/** Only this prefix of a message is compared, because Kafka has reworded some endings. */
const STABLE_MESSAGE_LENGTH = 50
/** A shorter message could occur in any failure text by chance. */
const MIN_QUOTE_LENGTH = 12

interface Choice {
  readonly finding: FailedTestFinding
  readonly isLikely: boolean
}

/** All findings, in order of preference. */
export function findCauses(test: Activity): readonly FailedTestFinding[] {
  const examined = new Map()
  const findings = FAILED_TEST.flatMap((row) => row.find(test, examined))

  return [...Map.groupBy(findings, ({ cause }) => cause).values()].flatMap((alike) =>
    alike.sort((a, b) => Number(a.isUncertain) - Number(b.isUncertain)),
  )
}

function isError({ cause }: FailedTestFinding): boolean {
  return ERRORS.has(cause)
}

export function chooseCause(
  findings: readonly FailedTestFinding[],
  test: Activity,
): Choice | undefined {
  const [first] = findings
  if (first === undefined) return undefined
  if (first.cause === 'broker-failed' && !first.isUncertain)
    return { finding: first, isLikely: true }

  // A suite's history and output also have the errors and unread records of its passing tests.
  const isServed = apisSince(test.clients, test.sinceMs).some((api) => !HANDSHAKE_APIS.test(api))
  if (test.scope === 'suite') {
    return isError(first) && !isServed ? { finding: first, isLikely: false } : undefined
  }

  const quoted = findings.find(
    (each) =>
      isError(each) && isQuoted(each, test.failure ?? '') && !followsFromPause(each, findings),
  )
  if (quoted !== undefined) return { finding: quoted, isLikely: true }

  // If the period has other tests, only a name in the failure ties a finding to this one.
  const names = namesInFailure(test)
  const isOwn = (each: FailedTestFinding): boolean =>
    test.scope === 'test' ||
    (test.scope === 'unbounded' && !(isError(each) && isServed)) ||
    each.names.some((name) => names.has(name))

  const finding = (test.scope === 'concurrent' && findings.find(isOwn)) || first
  const isTied = isOwn(finding) && (!isError(finding) || hasSymptom(finding, test))
  return { finding, isLikely: isTied && !finding.isUncertain }
}

/** Whether the test failed as it would after an error that its client could not report. */
function hasSymptom(
  { cause }: FailedTestFinding,
  { failure, isTimeout, calls }: Activity,
): boolean {
  if (isTimeout) return true
  if (failure === undefined) return calls.at(-1)?.outcome === 'failed'

  return TIMEOUT.test(failure) || (UNREACHABLE.has(cause) && CONNECTION_FAILURE.test(failure))
}

/** Clients show an error by its name, its Java class, its standard message or the server's own. */
function isQuoted({ error, reason = '' }: FailedTestFinding, failure: string): boolean {
  if (reason.length >= MIN_QUOTE_LENGTH && failure.includes(reason)) return true
  if (!error) return false

  // This also matches variants of the name, such as "Message size too large".
  const name = new RegExp(error.split(/[^A-Z]+/).join('.{0,6}'), 'i')
  const message = errorMessage(ErrorCode[error as keyof typeof ErrorCode])
  const standard = message.slice(0, Math.min(STABLE_MESSAGE_LENGTH, message.length - 1))
  return (
    name.test(failure) || [standard, exceptionClassOf(error)].some((it) => failure.includes(it))
  )
}
