// Sends every parameter that the specification gives a served route. Each must be read, be in the table
// of harmless parameters, or be reported by name, and the lists here record the reported ones.
import { text } from 'node:stream/consumers'
import { beforeAll, expect, it } from 'vitest'
import { HARMLESS } from '../../../containers/docker/parameters.ts'
import { startOfflineDocker } from '../../support/compose/docker-client.ts'
import { servedRoutes } from './support/served-routes.ts'
import { loadSpecification, type EngineSpecification } from './support/specification.ts'

const ENDPOINT = 'IPAMConfig.IPv6Address IPAMConfig.LinkLocalIPs MacAddress DriverOpts'
const RUNTIME_SETTINGS = `
  Annotations BlkioDeviceReadBps BlkioDeviceReadIOps BlkioDeviceWriteBps BlkioDeviceWriteIOps
  BlkioWeight BlkioWeightDevice CapAdd CapDrop Cgroup CgroupParent CgroupnsMode CpuCount CpuPercent
  CpuPeriod CpuQuota CpuRealtimePeriod CpuRealtimeRuntime CpuShares CpusetCpus CpusetMems
  DeviceCgroupRules DeviceRequests Devices Dns DnsOptions DnsSearch Domainname GroupAdd
  IOMaximumBandwidth IOMaximumIOps Init IpcMode Isolation KernelMemoryTCP MacAddress MaskedPaths Memory
  MemoryReservation MemorySwap MemorySwappiness Mounts.TmpfsOptions Mounts.VolumeOptions.DriverConfig
  Mounts.VolumeOptions.Subpath NanoCpus OomKillDisable OomScoreAdj PidMode PidsLimit Privileged
  ReadonlyPaths ReadonlyRootfs Runtime SecurityOpt Shell ShmSize StorageOpt Sysctls Tmpfs UTSMode Ulimits
  User UsernsMode VolumeDriver VolumesFrom`

const WARNED: Readonly<Record<string, string>> = {
  'GET /networks/{}': 'scope',
  'POST /containers/create': `${RUNTIME_SETTINGS} ${below('NetworkingConfig.EndpointsConfig', ENDPOINT)}`,
  'POST /containers/{}/exec': 'Privileged User',
  'POST /networks/create':
    'ConfigFrom ConfigOnly Driver EnableIPv6 IPAM Ingress Internal Options Scope',
  'POST /networks/{}/connect': below('EndpointConfig', ENDPOINT),
  'POST /volumes/create': 'ClusterVolumeSpec Driver DriverOpts',
}
const REJECTED: Readonly<Record<string, string>> = {
  'DELETE /containers/{}': 'link',
  'GET /containers/json': 'isolation',
  'GET /events': 'config daemon network node plugin secret service volume',
  'POST /images/create': 'fromSrc',
}

let specification: EngineSpecification

beforeAll(async () => {
  specification = await loadSpecification()
})

it('has a decision for every query parameter, body field and filter', async () => {
  const { open, printed } = await startOfflineDocker()
  const warned = new Set<string>()
  const rejected = new Set<string>()

  for (const route of await servedRoutes()) {
    // A list of events would stay open.
    const start = route.replace('{}', 'absent') + (route === 'GET /events' ? '?until=1&' : '?')
    for (const { query = '', body } of specification.inputsOf(route)) {
      const response = await text(await open(start + query, body))
      const [, name] = /does not support (?:the filter )?\\"(.*?)\\"/.exec(response) ?? []
      if (name !== undefined) rejected.add(`${route} ${name}`)

      for (const line of printed.splice(0)) {
        const [, ignored] = /^warning: ignoring (\S+): there is no/.exec(line) ?? []
        if (ignored !== undefined) warned.add(`${route} ${ignored}`)
      }
    }
  }

  expect([...warned].sort()).toEqual(entriesOf(WARNED))
  expect([...rejected].sort()).toEqual(entriesOf(REJECTED))
})

it('declares every header harmless, because no route reads one', async () => {
  const headers = (await servedRoutes()).flatMap((route) => specification.headersOf(route))

  expect(headers).toContain('X-Registry-Auth')
  expect(Object.values(HARMLESS).join(' ').split(' ')).toEqual(expect.arrayContaining(headers))
})

function below(parent: string, names: string): string {
  return names.replaceAll(/\S+/g, `${parent}.$&`)
}

function entriesOf(table: Readonly<Record<string, string>>): string[] {
  return Object.entries(table)
    .flatMap(([route, names]) => (names.match(/\S+/g) ?? []).map((name) => `${route} ${name}`))
    .sort()
}
