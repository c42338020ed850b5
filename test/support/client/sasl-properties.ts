import type { Properties } from '../../../src/client/index.ts'

const MODULES = {
  PLAIN: 'plain.PlainLoginModule',
  'SCRAM-SHA-256': 'scram.ScramLoginModule',
  'SCRAM-SHA-512': 'scram.ScramLoginModule',
  OAUTHBEARER: 'oauthbearer.OAuthBearerLoginModule',
}

export type MechanismName = keyof typeof MODULES

export function jaasLine(mechanism: MechanismName, options = ''): string {
  return `org.apache.kafka.common.security.${MODULES[mechanism]} required ${options};`
}

/** The configs of a SASL_PLAINTEXT client with these JAAS options. */
export function saslProperties(mechanism: MechanismName, options = ''): Properties {
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': jaasLine(mechanism, options),
  }
}
