import { expect, it } from 'vitest'
import { findTarget, isWrongLocalhost } from '../../../../containers/init/targets.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { plainServer, plainService } from '../../../support/compose/plain-service.ts'
import { kraftService, REGISTRY_AND_CONNECT } from '../../../support/compose/project-folder.ts'

async function project() {
  const planned = await plan({
    kafka: kraftService(9092),
    registry: REGISTRY_AND_CONNECT.registry,
    panda: { image: 'redpandadata/redpanda', command: 'redpanda start' },
    zk: { image: 'zookeeper', hostname: 'keeper' },
    db: { image: 'postgres', ports: ['15432:5432'] },
    job: { image: 'own' },
    onHost: { image: 'own', network_mode: 'host' },
  })
  const servers = [
    ...planned.servers,
    plainServer({ zookeeper: ['zk/kafka', 'zk:2182'] }),
    plainServer({
      service: plainService({ image: 'redpandadata/redpanda' }),
      zookeeper: ['panda:33145'],
    }),
  ]
  const serviceOf = (name: string) => planned.project.services.find((each) => each.name === name)!
  return { planned: { ...planned, servers }, serviceOf }
}

it('finds what an address means in a container', async () => {
  const { planned, serviceOf } = await project()

  for (const [from, host, port, kind] of [
    ['kafka', 'localhost', 19_092, 'listener'],
    ['kafka', 'a.invalid', 19_092, 'external'],
    ['job', 'a.invalid', 9092, 'external'],
    ['job', 'Keeper', 2181, 'zookeeper'],
    ['job', 'zk', 2182, 'zookeeper'],
    ['job', 'zk', 1, 'skipped'],
    ['job', 'panda', 33_145, 'closed'],
    ['job', 'panda', 9644, 'redpanda-admin'],
    ['job', 'panda', 8082, 'redpanda-proxy'],
    ['job', 'kafka', 9644, 'closed'],
    ['job', 'kafka', 8082, 'skipped'],
    ['job', 'registry', 8082, 'closed'],
    ['job', 'host.docker.internal', 15_432, 'skipped'],
    ['onHost', 'localhost', 15_432, 'skipped'],
    ['onHost', 'localhost', 1, 'external'],
    ['onHost', 'a.invalid', 15_432, 'external'],
  ] as const) {
    expect
      .soft(findTarget(planned, serviceOf(from), { host, port }).kind, `${host}:${port} in ${from}`)
      .toBe(kind)
  }
})

it("takes localhost for wrong only if it leads to another container's server", async () => {
  const { planned, serviceOf } = await project()

  for (const [from, host, port, isWrong] of [
    ['job', 'localhost', 9092, true],
    ['job', 'localhost', 1, false],
    ['job', 'kafka', 19_092, false],
    ['kafka', 'localhost', 9092, false],
    ['onHost', 'localhost', 9092, false],
  ] as const) {
    expect
      .soft(
        isWrongLocalhost(planned, serviceOf(from), { host, port }),
        `${host}:${port} in ${from}`,
      )
      .toBe(isWrong)
  }
})
