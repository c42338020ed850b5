import { expect, it, vi } from 'vitest'
import { resolveOffline } from '../../../../connect/check/offline-worker.ts'
import { UNRESOLVED, workerOf } from './rule-inputs.ts'

it.for([
  ['EnvVar', true, 'value'],
  ['EnvVar', false, UNRESOLVED],
  ['com.example.Vault', true, UNRESOLVED],
] as const)(
  "runs only Kafka's providers, and only for a local worker (%s, %s)",
  async ([className, isLocal, expected], { onTestFinished }) => {
    vi.stubEnv('A', 'value')
    onTestFinished(() => void vi.unstubAllEnvs())

    const properties = { 'config.providers': 'env', 'config.providers.env.class': className }
    const { resolver } = await workerOf({ properties, isLocal })
    expect(await resolveOffline(resolver, { a: UNRESOLVED })).toEqual({ a: expected })
  },
)
