// Translates librdkafka's configs into those of our clients.
import type { ProgramCall } from '../../model/program.ts'
import { splitPair, type Flags } from '../flags.ts'
import { findFile, requireFile } from '../files.ts'
import { unsupported } from '../outcome.ts'
import type { ClientSettings } from './clients.ts'

const ALIASES: ReadonlyMap<string, string> = new Map([
  ['metadata.broker.list', 'bootstrap.servers'],
  ['sasl.mechanisms', 'sasl.mechanism'],
  ['request.required.acks', 'acks'],
  ['compression.codec', 'compression.type'],
  ['queue.buffering.max.ms', 'linger.ms'],
  ['message.max.bytes', 'max.request.size'],
])
const AS_IN_JAVA = new Set([
  'acks',
  'batch.size',
  'compression.type',
  'enable.idempotence',
  'isolation.level',
  'linger.ms',
  'max.request.size',
  'retries',
  'ssl.key.password',
])
/** These configs cannot change the result of a call to a local broker that is ready. */
const NEUTRAL =
  /^(api\.version\.request|broker\.address\.family|(socket|message|request)\.timeout\.ms)$/

export interface KcatConfig extends ClientSettings {
  readonly partitioner: string
}

export function readKcatConfig(call: ProgramCall, flags: Flags): KcatConfig {
  const configs = new Map<string, string>()
  for (const entry of [...fileEntries(call, flags), ...flags.values('X')]) {
    const [given, value = ''] = splitPair(entry, '=')
    const name = given.trim().replace(/^topic\./, '')
    configs.set(ALIASES.get(name) ?? name, value.trim())
  }
  const take = (name: string): string | undefined => {
    const value = configs.get(name)
    configs.delete(name)
    return value
  }

  const configured = take('bootstrap.servers')
  const brokers = flags.value('b') ?? configured
  if (brokers === undefined) throw flags.usageError('-b is required')

  const protocol = take('security.protocol')?.toUpperCase() ?? 'PLAINTEXT'
  if (!/^(SASL_)?(PLAINTEXT|SSL)$/.test(protocol))
    throw flags.usageError('invalid security.protocol')
  const sasl = {
    mechanism: take('sasl.mechanism') ?? 'GSSAPI',
    username: take('sasl.username') ?? '',
    password: take('sasl.password') ?? '',
  }
  const tls = {
    ca: take('ssl.ca.location'),
    cert: take('ssl.certificate.location'),
    key: take('ssl.key.location'),
  }
  const clientId = take('client.id') ?? 'rdkafka'
  const partitioner = take('partitioner') ?? 'consistent_random'

  // The kcat images have librdkafka 1.x, which does not verify the host name by default.
  const identification = 'ssl.endpoint.identification.algorithm'
  const properties: Record<string, string> = {
    [identification]: take(identification) === 'https' ? 'https' : '',
    'compression.type': flags.value('z') ?? 'none',
    'enable.idempotence': 'false',
    'max.in.flight.requests.per.connection': '1',
    'isolation.level': 'read_committed',
  }
  for (const [name, value] of configs) {
    if (AS_IN_JAVA.has(name)) properties[name] = value
    else if (!NEUTRAL.test(name))
      throw unsupported(`the kcat config ${name.replace(/[^\w.].*/s, '')}`)
  }

  return {
    clientId,
    brokers,
    partitioner,
    properties,
    sasl: protocol.startsWith('SASL') ? sasl : null,
    tls: protocol.endsWith('SSL') ? tls : null,
  }
}

function fileEntries(call: ProgramCall, flags: Flags): string[] {
  const path = flags.value('F') ?? call.env['KCAT_CONFIG'] ?? call.env['KAFKACAT_CONFIG']
  const inHome = (name: string): Buffer | null =>
    findFile(call, `${call.env['HOME'] ?? ''}/.config/${name}.conf`)
  const content =
    path === undefined ? (inHome('kcat') ?? inHome('kafkacat')) : requireFile(call, path)
  return (content?.toString() ?? '').split('\n').filter((line) => !/^\s*(#|$)/.test(line))
}
