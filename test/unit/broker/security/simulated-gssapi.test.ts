import { expect, it } from 'vitest'
import { saslMechanisms } from '../../../../broker/security/sasl-mechanisms.ts'
import { ScramImage } from '../../../../broker/metadata/scram-image.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { jaasLine } from '../../../support/client/sasl-properties.ts'

it('rejects GSSAPI logins without the port, and warns once for all listeners', () => {
  const { ports } = new SimWorld({ seed: 1 }).node('broker')
  const warnings: string[] = []
  const options = {
    originals: {
      'gssapi.sasl.jaas.config': jaasLine('GSSAPI', 'useKeyTab=true principal=a serviceName=a'),
    },
    scram: () => new ScramImage(),
    requiresExactNonce: true,
    random: ports.random,
    ports,
    warn: (_: string, reason: string) => void warnings.push(reason),
    gssapiProblems: new Set<string>(),
  }

  const replies: string[] = []
  for (const listener of ['A', 'B']) {
    const exchange = saslMechanisms({ ...options, listener })
      .get('GSSAPI')!
      .begin()
    exchange(Buffer.from('ticket'), ({ kind }) => replies.push(kind))
  }
  expect(replies).toEqual(['failed', 'failed'])
  expect(warnings).toEqual([
    'GSSAPI logins are rejected. Kerberos is not available in a simulation or a browser',
  ])
})
