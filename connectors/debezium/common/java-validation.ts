// Settings that work here, or have no effect, but that Debezium rejects.
import type { Properties, SettingProblem } from '../../../connect/api/index.ts'

export const DEBEZIUM = 'Debezium 3.7.1'

/** What Debezium requires of some settings, if they are present. */
export interface JavaRule {
  /** The setting names, separated by white space. */
  readonly names: string
  readonly accepts: (text: string) => boolean
  /** The text that follows "but needs" in the error message. */
  readonly expected: string
}

const MAX_INT = 2 ** 31 - 1

export function matching(names: string, pattern: RegExp, expected: string): JavaRule {
  return { names, accepts: (text) => pattern.test(text), expected }
}

export function oneOf(names: string, choices: string): JavaRule {
  const accepts = (text: string): boolean => choices.split(' ').includes(text.trim().toLowerCase())
  return { names, accepts, expected: `one of ${choices.replaceAll(' ', ', ')}` }
}

export function integerFrom(names: string, min: number, max = MAX_INT): JavaRule {
  const accepts = (text: string): boolean =>
    /^[+-]?\d+$/.test(text.trim()) && Number(text) >= min && Number(text) <= max
  return {
    names,
    accepts,
    expected:
      max === Infinity ? `an integer of at least ${min}` : `an integer from ${min} to ${max}`,
  }
}

export function className(names: string): JavaRule {
  return matching(names, /^(?!true$|false$|null$)[a-zA-Z_$][\w.$]*$/, 'a class name')
}

export const SHARED_RULES: readonly JavaRule[] = [
  matching('database.hostname', /^[\w.-]+$/, 'letters, digits, hyphens, dots and underscores'),
  matching('database.user message.key.columns', /\S/, 'a value that is not empty'),
  matching('message.key.columns', /^(?!.*,\s*(?:[,;]|$))/, 'a column after each comma'),
  matching(
    'skipped.operations',
    /^\s*(?:none|[rcudt](?:\s*,\s*[rcudt])*)\s*$/,
    'none, or a list of c, u, d and t in lower case',
  ),
  matching(
    'custom.metric.tags openlineage.integration.job.tags openlineage.integration.job.owners',
    /^(?:[^=,]+=[^=,]+(?:,|$))*$/,
    'a list of key=value pairs',
  ),
  className('memory.management.schemas.class memory.management.tables.class'),
  matching(
    'topic.naming.strategy sourceinfo.struct.maker transaction.metadata.factory snapshot.query.mode',
    /\S/,
    'a value that is not empty',
  ),
  integerFrom(
    'retriable.restart.connector.wait.ms connection.validation.timeout.ms executor.shutdown.timeout.ms',
    1,
    Infinity,
  ),
  integerFrom(
    `poll.interval.ms snapshot.max.threads snapshot.max.threads.multiplier
    signal.poll.interval.ms signal.emit.failure.backoff.ms notification.http.timeout.ms`,
    1,
  ),
  integerFrom(
    `snapshot.fetch.size query.fetch.size guardrail.collections.max incremental.snapshot.chunk.size
    signal.emit.failure.max.retries notification.http.retries`,
    0,
  ),
  integerFrom('database.query.timeout.ms', -MAX_INT),
  oneOf(
    `include.schema.comments table.ignore.builtin legacy.snapshot.max.threads
    statistics.metrics.enabled openlineage.integration.enabled
    incremental.snapshot.allow.schema.changes notification.http.allow.private.networks
    snapshot.mode.configuration.based.snapshot.schema
    snapshot.mode.configuration.based.snapshot.on.schema.error`,
    'true false',
  ),
  oneOf('guardrail.collections.limit.action', 'warn fail'),
  oneOf('snapshot.tables.order.by.row.count', 'disabled ascending descending'),
  oneOf('incremental.snapshot.watermarking.strategy', 'insert_insert insert_delete'),
]

export function brokenRules(rules: readonly JavaRule[], properties: Properties): SettingProblem[] {
  return rules.flatMap(({ names, accepts, expected }) =>
    names.split(/\s+/).flatMap((name) => {
      const text = properties[name]
      if (text === undefined || accepts(text)) return []
      const message = `${name} is "${text}", but needs ${expected}.`
      return { name, message }
    }),
  )
}
