import type { Properties } from '../../../src/client/index.ts'

const PACKAGE = 'org.apache.kafka.common.security'
const MODULES = {
  PLAIN: `${PACKAGE}.plain.PlainLoginModule`,
  'SCRAM-SHA-256': `${PACKAGE}.scram.ScramLoginModule`,
  'SCRAM-SHA-512': `${PACKAGE}.scram.ScramLoginModule`,
  OAUTHBEARER: `${PACKAGE}.oauthbearer.OAuthBearerLoginModule`,
  GSSAPI: 'com.sun.security.auth.module.Krb5LoginModule',
}

export type MechanismName = keyof typeof MODULES

export function jaasLine(mechanism: MechanismName, options = ''): string {
  return `${MODULES[mechanism]} required ${options};`
}

/** The configs of a SASL_PLAINTEXT client with these JAAS options. */
export function saslProperties(mechanism: MechanismName, options = ''): Properties {
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': jaasLine(mechanism, options),
  }
}
