// Decides whether a plugin's error predicts a failure in production, or shows a gap in Kafkette.
import type { ConfigProblem, ConfigProblemKind } from '../../src/base/errors.ts'
import type { AnyPlugin } from '../api/plugin-types.ts'
import { connectorSettings } from '../config/connector-settings.ts'
import { componentOf, componentsOf, type CheckedConnector } from './checked-connector.ts'
import type { FindingKind } from './findings.ts'
import { javaProblem, javaSettings } from './java-rules.ts'
import { hasPlaceholder } from './placeholders.ts'
import { isStub } from './stub-plugins.ts'

/** These problems come from Kafkette or from this machine, and may not occur in production. */
const LIMITATIONS = new Set<ConfigProblemKind | undefined>([
  'unsupported',
  'missing-file',
  'unreadable-file',
])
/** Matches the URL of a database that Kafkette lacks. `jdbc:postgres:` is a typo, not a database. */
const OTHER_DATABASE = /^jdbc:(?!postgres(?:ql)?:|mysql:|mariadb:|sqlite:|oracle:thin:)\w+:/
const WORKER_PREFIX =
  /^(?:(?:producer|consumer|admin)\.override|topic\.creation|transforms|predicates)\./
const FILE_SETTING = /(?:location|file(?:name)?|path|cert|sslkey)$/

/** `name` is the setting that the error belongs to. */
export function reportError(
  connector: CheckedConnector,
  kind: FindingKind,
  name: string | null,
  problem: ConfigProblem,
): void {
  const { worker, findings, redactor } = connector
  const { plugin, prefix, settings } = componentOf(connector, name ?? '')
  const own = name?.slice(prefix.length) ?? ''
  const text = connector.properties[name ?? ''] ?? settings[own] ?? ''
  // An alias that is a placeholder becomes part of the name.
  if (hasPlaceholder(text) || hasPlaceholder(name ?? '')) return
  const message =
    (name === null || problem.message.includes(name) ? '' : `${name}: `) +
    redactor.redact(problem.message)
  if (name !== null && yieldsToJar(connector, name, { ...problem, message })) return

  const skip = (reason: string): void =>
    findings.add('unchecked', name, `${name} was not checked: Kafkette ${reason}`)
  if (plugin === null || worker.userPlugins.includes(plugin)) findings.add(kind, name, message)
  else if (lacksDialect(plugin, own, text)) skip('has no dialect for it')
  else if (problem.kind === 'unknown-choice' && isJavaChoice(plugin, own, text)) {
    skip('does not implement this value')
  } else if (LIMITATIONS.has(problem.kind)) {
    // A misspelled class name is `unsupported` too, so the kind does not prove a gap in Kafkette.
    const isUnimplemented =
      own in settings && !plugin.config.keys.has(own) && !isCommon(plugin, own)
    const isMissingFile = FILE_SETTING.test(own) && problem.kind === 'missing-file'
    const reason = `not checked, because Kafkette cannot run it here: ${message}`
    findings.add('unchecked', name, reason, { isAllowable: isUnimplemented || isMissingFile })
  } else findings.add(kind, name, message)
}

/** Returns true if the user's jar overrules Kafkette on this setting, and reports any disagreement. */
function yieldsToJar(connector: CheckedConnector, name: string, problem: ConfigProblem): boolean {
  const { jars, findings, overruled } = connector
  const { plugin, prefix, setting, settings } =
    componentsOf(connector).find((each) => each.setting === name) ?? componentOf(connector, name)
  const jar = jars.get(setting)
  if (jar === undefined || plugin === null) return false

  const own = name.slice(prefix.length)
  const written = findings.writtenName(name)
  const isReported = findings.has((each) => each.kind === 'invalid' && each.setting === written)
  const isOfWorker =
    prefix === ''
      ? isCommon(plugin, own) || WORKER_PREFIX.test(own)
      : /^(?:predicate|negate)$/.test(own)
  if (isReported || isOfWorker || isStub(plugin)) return isReported

  const text = settings[own]
  const isDeclared = jar.names.has(written.slice(prefix.length))
  const isLimitation = LIMITATIONS.has(problem.kind) || lacksDialect(plugin, own, text ?? '')
  // Debezium validates the settings that it does not declare only when a task starts.
  if (prefix === '' && jar.isConverted === true && !isDeclared && !isLimitation) return false

  overruled.add(plugin.className)
  if (jar.verdict === 'rejected') return true

  // A connector's validator checks each value, but often leaves combinations to the task.
  const key = plugin.config.keys.get(own)
  const isOfOneSetting =
    key !== undefined &&
    (text === undefined
      ? key.defaultValue === undefined
      : plugin.config.problemWith(own, text) !== null)
  if (isLimitation) {
    findings.add('note', name, `Kafkette's implementation cannot run this: ${problem.message}`)
  } else if (jar.verdict === 'accepted' && (prefix !== '' || isOfOneSetting)) {
    findings.add(
      'doubtful',
      name,
      `the jar accepts what Kafkette's implementation rejects: ${problem.message}`,
    )
  } else {
    findings.add(
      'unchecked',
      name,
      `the jar's validator did not report this, but a task may fail on it: ${problem.message}`,
    )
  }
  return true
}

function lacksDialect({ className }: AnyPlugin, name: string, url: string): boolean {
  // Of Kafkette's JDBC connectors, only those that follow Confluent's support Oracle.
  const lacksOracle = className.startsWith('io.debezium.') && url.startsWith('jdbc:oracle:')
  return name === 'connection.url' && (lacksOracle || OTHER_DATABASE.test(url))
}

/** Whether the worker defines the setting for every plugin of this kind. */
function isCommon({ kind }: AnyPlugin, name: string): boolean {
  return kind === 'source' || kind === 'sink'
    ? connectorSettings[kind].keys.has(name)
    : name === 'type'
}

/** Whether the Java plugin accepts this choice, although Kafkette does not implement it. */
function isJavaChoice({ className }: AnyPlugin, name: string, text: string): boolean {
  const { type, valid = null } = javaSettings(className).keys.get(name) ?? {}
  return type === 'string' && valid !== null && javaProblem(className, name, text) === null
}
