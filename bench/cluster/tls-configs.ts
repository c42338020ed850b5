import { generateCertificates } from '../../fixture/internal.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'

/** The `ssl.*` configs of brokers and their clients, with a new certificate authority. */
export async function createTlsConfigs(): Promise<Record<'broker' | 'client', Properties>> {
  const { ca, broker } = await generateCertificates([], [])
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': ca }
  return {
    broker: {
      ...trust,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': broker.key,
      'ssl.keystore.certificate.chain': broker.cert,
    },
    client: { ...trust, 'security.protocol': 'SSL' },
  }
}
