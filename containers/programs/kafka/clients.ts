// Kafka clients for the programs that are not Kafka's own tools.
import { loginConfig } from '../../images/jaas.ts'
import type { ProgramCall, SuperUser } from '../../model/program.ts'
import { OWN_CLIENT_ID } from '../../../fixture/internal.ts'
import { hasErrorCode } from '../../../src/base/errors.ts'
import {
  Admin,
  createClient,
  type Client,
  type Producer,
  type ProducerRecord,
  type Properties,
  type RecordMetadata,
} from '../../../src/client/index.ts'
import { requireBroker, withClientPorts } from '../network.ts'
import { requireFile } from '../files.ts'

export const NO_AUTHORIZER = 'the ACLs are not stored, because the cluster has no authorizer'

/** Enough for a broker to create a topic on first use. */
export const PRODUCER_DEFAULTS: Properties = { 'max.block.ms': '10000' }

const RECORDS_PER_FLUSH = 1000

/** The settings of a client that is not written in Java. The paths name PEM files. */
export interface ClientSettings {
  readonly clientId: string
  /** `host[:port],...`. */
  readonly brokers: string
  readonly sasl: {
    readonly mechanism: string
    readonly username: string
    readonly password: string
  } | null
  readonly tls: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>> | null
  readonly properties?: Properties
}

export function withClient<T>(
  call: ProgramCall,
  settings: ClientSettings,
  run: (client: Client) => Promise<T>,
): Promise<T> {
  const { clientId, brokers, sasl, tls } = settings
  const bootstrapServers = brokers
    .split(',')
    .map((text) => (/:\d+$/.test(text) ? text : `${text}:9092`))
    .join(',')
  requireBroker(call, bootstrapServers)

  const protocol = `${sasl === null ? '' : 'SASL_'}${tls === null ? 'PLAINTEXT' : 'SSL'}`
  const properties: Record<string, string> = {
    ...settings.properties,
    'security.protocol': protocol,
  }
  if (sasl !== null) {
    const { mechanism, ...credentials } = sasl
    properties['sasl.mechanism'] = mechanism
    properties['sasl.jaas.config'] = loginConfig(mechanism, credentials)
  }

  const stores = {
    'truststore.certificates': tls?.ca,
    'keystore.certificate.chain': tls?.cert,
    'keystore.key': tls?.key,
  }
  for (const [name, path] of Object.entries(stores)) {
    if (path) properties[`ssl.${name}`] = requireFile(call, path).toString()
  }

  return withClientPorts(call, null, (ports) =>
    run(createClient({ bootstrapServers, clientId, ports, properties })),
  )
}

export function asSuperUser<T>(
  call: ProgramCall,
  superUser: SuperUser,
  run: (admin: Admin) => Promise<T>,
): Promise<T> {
  return withClientPorts(call, superUser, (ports) =>
    run(new Admin(superUserProperties(superUser), ports)),
  )
}

/** With our own client ID, an old release also serves the APIs that replaced ZooKeeper. */
export function superUserProperties({ properties }: SuperUser): Properties {
  return { ...properties, 'client.id': OWN_CLIENT_ID }
}

export function hasAuthorizer(admin: Admin): Promise<boolean> {
  return admin.acls.describe().then(
    () => true,
    (error: unknown) => !hasErrorCode(error, 'SECURITY_DISABLED'),
  )
}

/** Tries every record, and then rejects with the first failure. */
export async function sendAll(
  producer: Producer,
  records: readonly ProducerRecord[],
  onSent?: (record: ProducerRecord & RecordMetadata) => void,
): Promise<void> {
  const send = async (record: ProducerRecord): Promise<void> => {
    const metadata = await producer.send(record)
    onSent?.({ ...record, ...metadata })
  }

  let failure: PromiseRejectedResult | undefined
  for (let at = 0; at < records.length; at += RECORDS_PER_FLUSH) {
    const sends = records.slice(at, at + RECORDS_PER_FLUSH).map(send)
    const results = await Promise.allSettled([...sends, producer.flush()])
    failure ??= results.find((result) => result.status === 'rejected')
  }
  if (failure !== undefined) throw failure.reason
}
