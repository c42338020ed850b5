// With users, the service gets a SASL listener. The brokers and the runner keep the plain one.
import { listenerSettings, type CheckedSecurity } from '../../../../fixture/internal.ts'
import { listenerPrefix } from '../../../../src/base/with-prefix.ts'
import type { Properties } from '../../../../src/client/index.ts'

export const SASL_PORT = 9094
const PROTOCOL = 'SASL_PLAINTEXT'

export function withSaslListener(
  properties: Properties,
  host: string,
  options: CheckedSecurity,
): Properties {
  const settings = Object.entries(listenerSettings({ options, certificates: null }))

  return {
    ...Object.fromEntries(
      settings.map(([name, value]) => [listenerPrefix(PROTOCOL) + name, value]),
    ),
    ...properties,
    listeners: `${properties['listeners']},${PROTOCOL}://${host}:${SASL_PORT}`,
    'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,${PROTOCOL}:${PROTOCOL}`,
  }
}

/** The service logs in as the first user, as it does in real time. */
export function saslVariables({ users, mechanisms }: CheckedSecurity): Properties {
  const [name, password = ''] = Object.entries(users)[0] ?? []

  return {
    KAFKA_SECURITY_PROTOCOL: PROTOCOL,
    KAFKA_SASL_MECHANISM: mechanisms[0] ?? '',
    ...(name !== undefined && { KAFKA_SASL_USERNAME: name, KAFKA_SASL_PASSWORD: password }),
  }
}
