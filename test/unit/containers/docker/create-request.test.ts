import { resolve } from 'node:path'
import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import {
  containerOptionsOf,
  CREATE_REQUEST,
  valueWarningsOf,
} from '../../../../containers/docker/create-request.ts'

const SECOND_NS = 1e9

const requestOf = (fields: object) => v.parse(CREATE_REQUEST, { Image: 'apache/kafka', ...fields })
const optionsOf = (fields: object, name = 'kafka') =>
  containerOptionsOf(requestOf(fields), name, (network) => network)

describe('a name', () => {
  it.each(['', 'k1', 'Shop_kafka-1.a'])('may be "%s"', (name) => {
    expect(optionsOf({}, name).spec.name).toBe(name)
  })

  it.each(['k', '-kafka', 'a b', '../kafka'])('must not be "%s"', (name) => {
    expect(() => optionsOf({}, name)).toThrow(`Invalid container name "${name}"`)
  })
})

it.each([
  [{ Entrypoint: null, Cmd: null }, null, []],
  [{ Entrypoint: 'sh', Cmd: ['-c', 'true'] }, ['sh'], ['-c', 'true']],
  [{ Entrypoint: [''], Cmd: 'start' }, [], ['start']],
])('reads %j as the entry point %j and the command %j', (fields, entrypoint, command) => {
  expect(optionsOf(fields).spec.startup).toEqual({ entrypoint, command })
})

it('reads variables and extra hosts, and leaves out a variable without a value', () => {
  const HostConfig = { ExtraHosts: ['db:host-gateway', 'cache=::1'] }
  const { spec } = optionsOf({ Env: ['OPTS=-Da=b', 'EMPTY=', 'UNSET'], HostConfig })

  expect(spec.environment).toStrictEqual({ OPTS: '-Da=b', EMPTY: '' })
  expect(spec.extraHosts).toEqual({ db: 'host-gateway', cache: '::1' })
})

it.each([
  ['', {}, ['bridge'], []],
  ['default', {}, ['bridge'], []],
  ['shop', { billing: { Aliases: ['broker'] } }, ['shop', 'billing'], ['broker']],
  ['', { shop: null }, ['shop'], []],
])(
  'joins the network "%s" and the endpoints %j as %j',
  (NetworkMode, EndpointsConfig, networks, names) => {
    const options = optionsOf({
      HostConfig: { NetworkMode },
      NetworkingConfig: { EndpointsConfig },
    })

    expect(options).toMatchObject({ networks, spec: { names, usesHostNetwork: false } })
  },
)

it('reads links, a shared network and a restart policy', () => {
  const HostConfig = {
    NetworkMode: 'container:zk',
    Links: ['one', 'two:Second', '/three:/kafka/third'],
    RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 2 },
  }

  expect(optionsOf({ HostConfig })).toMatchObject({
    networkOwner: 'zk',
    links: new Map(Object.entries({ one: 'one', second: 'two', third: 'three' })),
    restartPolicy: { name: 'on-failure', maxRetries: 2 },
  })
})

it("reads an endpoint's links and fixed address, unless the network is disabled", () => {
  const shop = { Links: ['zk:zoo'], IPAMConfig: { IPv4Address: '172.20.0.5' } }
  const fields = { NetworkingConfig: { EndpointsConfig: { shop } } }

  expect(optionsOf(fields)).toMatchObject({
    links: new Map([['zoo', 'zk']]),
    spec: { names: ['172.20.0.5'] },
  })
  expect(optionsOf({ ...fields, NetworkDisabled: true }).networks).toEqual(['none'])
})

describe('the published ports', () => {
  const on = (...ports: string[]) => ports.map((HostPort) => ({ HostPort }))
  const portsOf = (HostConfig: object) =>
    optionsOf({ ExposedPorts: { '8081/tcp': {} }, HostConfig }).spec.ports.map(
      ({ target, published }) => `${published ?? 'any'}:${target}`,
    )

  it.each([
    [{}, []],
    [{ PublishAllPorts: true }, ['any:9092', 'any:8081']],
    [{ PublishAllPorts: true, PortBindings: { '8081/tcp': on('80') } }, ['any:9092', '80:8081']],
    [{ PortBindings: { 9092: null } }, ['any:9092']],
    [{ PortBindings: { '9092/TCP': on('', '0', '65535', '65535') } }, ['any:9092', '65535:9092']],
    [{ PortBindings: { '9092/udp': on('80') } }, []],
    [{ PortBindings: { '9092/tcp': on('80') }, NetworkMode: 'host' }, []],
  ])('of %j are %j', (config, ports) => {
    expect(portsOf(config)).toEqual(ports)
  })

  it.each(['65536', 'http', '-1'])('cannot include %s', (port) => {
    expect(() => portsOf({ PortBindings: { '9092/tcp': on(port) } })).toThrow(`found "${port}"`)
  })
})

describe('a health check', () => {
  it.each([
    [
      ['CMD', 'nc', '-z'],
      ['nc', '-z'],
    ],
    [
      ['CMD-SHELL', 'nc -z'],
      ['sh', '-c', 'nc -z'],
    ],
    [['NONE'], []],
  ])('with the test %j runs %j', (Test, words) => {
    const { spec, health } = optionsOf({ Healthcheck: { Test } })

    expect(spec.healthCheck).toEqual(words)
    expect(health !== undefined).toBe(words.length > 0)
  })

  it.each([
    [{}, { intervalMs: 30_000, timeoutMs: 30_000, startPeriodMs: 0, retries: 3 }],
    [
      { Interval: 1, Timeout: 1e18, StartPeriod: 2 * SECOND_NS, Retries: 5 },
      { intervalMs: 1, timeoutMs: 2 ** 31 - 1, startPeriodMs: 2000, retries: 5 },
    ],
    [{ Interval: -SECOND_NS }, { intervalMs: 30_000 }],
  ])('with %j has the timing %j', (timing, health) => {
    expect(optionsOf({ Healthcheck: { Test: ['CMD', 'true'], ...timing } }).health).toMatchObject(
      health,
    )
  })
})

it('mounts a path of this machine and a volume, and warns of a tmpfs', () => {
  const path = resolve('config')
  const HostConfig = {
    Binds: [`${path}:/config:ro`, 'data:/data'],
    Mounts: [
      { Type: 'bind', Source: path, Target: 'relative' },
      { Type: 'tmpfs', Target: '/tmp' },
    ],
  }

  expect(Object.fromEntries(optionsOf({ HostConfig }).spec.files.mounts)).toEqual({
    '/config': { path },
    '/data': { volume: 'data' },
    '/relative': { path },
  })
  expect(valueWarningsOf(requestOf({ HostConfig }))).toEqual([
    expect.stringContaining('ignoring the tmpfs mount at /tmp'),
  ])
})

it.each([
  [{ StopSignal: 'SIGKILL', HostConfig: { RestartPolicy: { Name: 'no' } } }, []],
  [{ StopSignal: 'SIGQUIT' }, ['StopSignal SIGQUIT']],
  [{ HostConfig: { PortBindings: { '53/udp': [] } } }, ['the port 53/udp']],
  [{ HostConfig: { PortBindings: { 1: [{ HostIp: '0.0.0.0' }, { HostIp: '::' }] } } }, []],
  [{ HostConfig: { PortBindings: { 1: [{ HostIp: '192.0.2.9' }] } } }, ['HostIp 192.0.2.9']],
])('warns that of %j it ignores %j', (fields, ignored) => {
  expect(valueWarningsOf(requestOf(fields))).toEqual(
    ignored.map((text) => expect.stringContaining(`ignoring ${text}: `)),
  )
})
