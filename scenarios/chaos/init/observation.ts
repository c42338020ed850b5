// What `kafkette init` is given, and what it learns from one run.
import type { RecordToProduce, SchemaInput } from '../../../fixture/index.ts'
import type { Redactor } from '../../../src/base/redaction.ts'
import { describeMatch } from '../record-id.ts'
import type { ClusterOptions, RecordMatch } from '../scenario.ts'
import { createRedactor } from '../scenario-secrets.ts'

/** Matches dead letter topics. It only produces a suggestion, which the user can edit. */
const DEAD_LETTER = /(^|[^a-z])(dlt|dlq|dead.?letters?)($|[^a-z])/i

export interface InitOptions {
  readonly command: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly cluster: Omit<ClusterOptions, 'topics'>
  readonly topics?: readonly string[]
  /** Default: the first topic that the application consumes. */
  readonly input?: string
  /** Default: generated records. */
  readonly records?: readonly RecordToProduce[]
  readonly keySchema?: SchemaInput
  readonly valueSchema?: SchemaInput
  /** Default 60,000. */
  readonly timeoutMs?: number
}

export interface ApplicationObservation {
  /** The topic that was fed; null if the application consumes none. */
  readonly input: string | null
  readonly reads: readonly string[]
  readonly writes: readonly string[]
  /** Every topic that the application named in a request. */
  readonly topics: readonly string[]
  /** The place of the ID in the input; null if no place is unique. */
  readonly match: RecordMatch | null
  /** The written topics that hold results, unlike retry and dead letter topics. */
  readonly outputs: readonly ObservedOutput[]
  readonly isTransactional: boolean
  readonly hasCommitted: boolean
}

export interface ObservedOutput {
  readonly topic: string
  /** The place of the input's ID; null if no key, header or JSON field equals it. */
  readonly match: RecordMatch | null
}

/** Returns a redactor for the secrets that the application is given. */
export function redactorOf({ command, env = {}, cluster }: InitOptions): Redactor {
  return createRedactor({ app: { command, env }, cluster, faults: [], expect: [] })
}

export function isDeadLetterTopic(name: string): boolean {
  return DEAD_LETTER.test(name)
}

/** Returns one sentence per finding. */
export function describeObservation(observation: ApplicationObservation): readonly string[] {
  const { input, reads, writes, outputs, isTransactional, hasCommitted } = observation
  const list = (names: readonly string[]): string =>
    names.map((name) => JSON.stringify(name)).join(', ') || 'no topic'
  const lines = [`The application consumes ${list(reads)} and produces to ${list(writes)}.`]
  if (isTransactional) lines.push('It uses transactions.')
  if (input === null) return lines
  lines.push(hasCommitted ? 'It commits its progress.' : 'It committed no offsets.')
  if (reads.length > 1) lines.push(`The input is ${list([input])}; --input selects another topic.`)
  if (observation.match === null)
    lines.push('No key, header or JSON field is unique in the input records.')
  for (const { topic, match } of outputs) {
    const place = match === null ? 'no key, header or JSON field' : `the ${describeMatch(match)}`
    lines.push(`In ${list([topic])}, ${place} is the ID of the input record.`)
  }
  if (outputs.length === 0 && writes.some(isDeadLetterTopic)) {
    lines.push('It wrote only dead letters; --records gives it input that it accepts.')
  }
  return lines
}
