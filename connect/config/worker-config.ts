import type { Config, ConfigDef } from '../../src/base/config-def.ts'
import { invalidValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { WorkerLogger } from '../common/worker-event.ts'
import { overridePolicy } from './override-policy.ts'
import { DISTRIBUTED_CONFIG, DISTRIBUTED_ONLY, STANDALONE_CONFIG } from './worker-settings.ts'

/** Settings with these prefixes are passed to clients, converters, providers or the REST server. */
const PASS_THROUGH_PREFIXES = [
  'producer.',
  'consumer.',
  'admin.',
  'key.converter.',
  'value.converter.',
  'header.converter.',
  'config.providers.',
  'listeners.https.',
  'admin.listeners.https.',
  'ssl.',
  'sasl.',
  'rest.extension.',
]
/** Settings of the internal topics themselves. */
const TOPIC_PREFIXES = ['config.storage.', 'offset.storage.', 'status.storage.']
/** Internal data is always JSON without schemas, as in Kafka since 2.0. */
const REMOVED_PREFIXES = ['internal.key.converter', 'internal.value.converter']
const STANDALONE_FILE = 'offset.storage.file.filename'

/** A worker's validated settings. */
export interface WorkerConfig {
  readonly config: Config
  readonly properties: Properties
}

/** Throws `ConfigError` for invalid settings, and warns about unknown or ignored ones. */
export function parseStandaloneConfig(properties: Properties, log: WorkerLogger): WorkerConfig {
  const worker = parse(STANDALONE_CONFIG, properties)
  warnAboutUnusedSettings(properties, STANDALONE_CONFIG, log, (name) =>
    DISTRIBUTED_ONLY.has(name) || startsWithAny(name, [...TOPIC_PREFIXES, 'inter.worker.'])
      ? 'is for distributed workers and has no effect'
      : null,
  )
  return worker
}

/** Like `parseStandaloneConfig`, for a distributed worker. */
export function parseDistributedConfig(properties: Properties, log: WorkerLogger): WorkerConfig {
  const worker = parse(DISTRIBUTED_CONFIG, properties)
  const { config } = worker
  const algorithm = config.string('inter.worker.signature.algorithm')
  if (!config.list('inter.worker.verification.algorithms').includes(algorithm)) {
    const problem =
      'Signature algorithm must be present in inter.worker.verification.algorithms list'
    throw new ConfigError(invalidValue('inter.worker.signature.algorithm', algorithm, problem))
  }
  warnAboutUnusedSettings(properties, DISTRIBUTED_CONFIG, log, (name) => {
    if (name === STANDALONE_FILE) return 'is for standalone workers and has no effect'
    if (name === 'config.storage.partitions') {
      return 'has no effect: the config topic has one partition'
    }
    if (name.endsWith('.storage.cleanup.policy')) {
      return 'has no effect: internal topics are always compacted'
    }
    return startsWithAny(name, TOPIC_PREFIXES) ? '' : null
  })
  return worker
}

function parse(def: ConfigDef, properties: Properties): WorkerConfig {
  const worker = { config: def.parse(properties), properties }
  // An invalid policy must fail the worker's startup, not its first connector.
  overridePolicy(worker)
  return worker
}

/** `explain` returns why a setting is ignored, '' if it is valid, or null if it is unknown. */
function warnAboutUnusedSettings(
  properties: Properties,
  def: ConfigDef,
  log: WorkerLogger,
  explain: (name: string) => string | null,
): void {
  const known = new Set([...def.keys.keys(), ...clientConfigDefs.admin.keys.keys()])
  for (const name of Object.keys(properties)) {
    if (known.has(name) || startsWithAny(name, PASS_THROUGH_PREFIXES)) continue
    if (startsWithAny(name, REMOVED_PREFIXES)) {
      const text = `${name} has no effect: internal data is always JSON without schemas`
      log.emit('setting.ignored', 'warn', text)
      continue
    }
    const reason = explain(name)
    if (reason === '') continue
    const suggestion = didYouMean(name, known)
    if (reason !== null && (suggestion === '' || DISTRIBUTED_ONLY.has(name))) {
      log.emit('setting.ignored', 'warn', `${name} ${reason}`)
    } else log.emit('setting.unknown', 'warn', `unknown worker setting "${name}"${suggestion}`)
  }
}

function startsWithAny(name: string, prefixes: readonly string[]): boolean {
  return prefixes.some((prefix) => name.startsWith(prefix))
}
