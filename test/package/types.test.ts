import { beforeAll, expect, it } from 'vitest'
import { UserProject } from './support/user-project.ts'

// The expected errors prove that the imports do not resolve to `any`.
const PROGRAM = `
import { startCluster, type Cluster } from 'kafkette'
import { Struct, structSchema } from 'kafkette/connect'
import { startConnector } from 'kafkette/connect/testing'
import type {} from 'kafkette/jest'
import { defineLesson } from 'kafkette/lesson'
import { useCluster } from 'kafkette/node-test'
import { defineScenario } from 'kafkette/scenario'
import { Serdes, StreamsBuilder } from 'kafkette/streams'
import { registrySerde } from 'kafkette/streams/registry'
import { KafkaContainer } from 'kafkette/testcontainers'

export async function typesOnly(): Promise<Cluster[]> {
  // @ts-expect-error
  await startCluster({ brokers: 'three' })
  // @ts-expect-error
  await startConnector(new Struct(structSchema({})))
  // @ts-expect-error
  defineScenario({ faults: [{ fault: 'kil' }], expect: [] })
  // @ts-expect-error
  defineLesson({ name: 'a', title: 'A', summary: 'A', prepare: (env) => env.kill('first') })
  // @ts-expect-error
  new StreamsBuilder().stream('in').to('out', { valueSerde: Serdes.long() })
  // @ts-expect-error
  registrySerde({ url: 8081 })
  // @ts-expect-error
  new KafkaContainer().withReuse().withExposedPorts('kafka')
  // @ts-expect-error
  k.noSuchMethod()
  return [k, await useCluster()]
}

void startCluster({ brokers: 2 }).then((cluster) => {
  console.log(cluster.brokers.length)
  return cluster.stop()
})
`

let project: UserProject
beforeAll(async () => {
  // Later TypeScript releases have dropped node10 resolution.
  project = await UserProject.install(['typescript@5.9.3', '@types/node@22.20.8'])
})

it.each([
  ['node10', 'commonjs', ['ts']],
  ['node16', 'node16', ['cts', 'mts']],
  ['nodenext', 'nodenext', ['cts', 'mts']],
  ['bundler', 'esnext', ['mts']],
])('compiles and runs with moduleResolution %s', async (moduleResolution, module, extensions) => {
  for (const extension of extensions)
    project.write(`${moduleResolution}/main.${extension}`, PROGRAM)
  project.write(`${moduleResolution}/tsconfig.json`, {
    compilerOptions: {
      module,
      moduleResolution,
      target: 'es2020',
      strict: true,
      types: ['node'],
      skipDefaultLibCheck: true,
    },
  })
  expect(await project.run(`tsc -p ${moduleResolution}`)).toBe('')
  for (const extension of extensions) {
    const file = `${moduleResolution}/main.${extension.replace('ts', 'js')}`
    expect(await project.run(`node ${file}`)).toBe('2\n')
  }
})
