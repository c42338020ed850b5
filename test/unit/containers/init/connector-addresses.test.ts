import { expect, it } from 'vitest'
import { checkAddresses } from '../../../../containers/init/connector-addresses.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../../support/compose/project-folder.ts'

type Settings = Record<string, string>

async function checker(attributes: object = {}) {
  const planned = await plan({
    kafka: kraftService(9092),
    connect: { ...REGISTRY_AND_CONNECT.connect, ...attributes },
    db: { image: 'postgres', hostname: 'alias.invalid', ports: ['15432:5432'] },
  })
  return (config: Settings, environment: Settings = {}) =>
    () =>
      checkAddresses(planned, { ...planned.servers[1]!, environment }, config)
}

it("accepts the addresses of the project's services", async () => {
  const check = await checker()

  expect(check({ 'bootstrap.servers': 'kafka:19092' })).not.toThrow()
  expect(check({ url: 'http://localhost:8083' })).not.toThrow()
  expect(check({ url: 'http://alias.invalid:5432' })).not.toThrow()
  expect(check({ url: 'mock://a' })).not.toThrow()
  expect(check({ 'mongodb.hosts': 'rs0/db:1' })).not.toThrow()
})

it('rejects any other address', async () => {
  const check = await checker()

  expect(check({ url: 'http://unknown' })).toThrow('does not name a service')
  expect(check({ url: 'jdbc:postgresql:a;b' })).toThrow('does not name a service')
  expect(check({ url: 'unknown/db:1' })).toThrow('does not name a service')
  expect(check({ url: 'http://db?a,http://a.invalid' })).toThrow('does not name a service')
  expect(check({ host: 'host.docker.internal', 'database.port': '15432' })).toThrow(
    'does not name a service',
  )
})

it('accepts only published ports of the Docker host, even if extra_hosts names it', async () => {
  const check = await checker({ extra_hosts: ['host.docker.internal:host-gateway'] })

  expect(check({ host: 'host.docker.internal:15432' })).not.toThrow()
  expect(check({ host: 'host.docker.internal:1' })).toThrow('does not name a service')
})

it("accepts an S3 sink without keys only if it would use the worker's own", async () => {
  const check = await checker()
  const sink = { 'connector.class': 'S3SinkConnector', 'store.url': 'http://db' }
  const keys = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' }

  expect(check(sink, keys)).not.toThrow()
  expect(check({ ...sink, 'aws.access.key.id': 'a' })).not.toThrow()
  expect(check({ ...sink, 'store.url': ' ' }, keys)).toThrow('store.url')
  expect(check(sink, { AWS_ACCESS_KEY_ID: 'a' })).toThrow('aws.access.key.id')
  expect(check(sink, { AWS_SECRET_ACCESS_KEY: 'b' })).toThrow('aws.access.key.id')
  expect(check(sink, { ...keys, AWS_PROFILE: 'own' })).toThrow('aws.access.key.id')
})

it('rejects a listener that the worker has no route to', async () => {
  const planned = await plan({ kafka: kraftService(9092) })
  const check = () => checkAddresses(planned, planned.servers[0]!, { host: 'localhost:19092' })
  expect(check).toThrow('does not name a service')
})
