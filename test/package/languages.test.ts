// Needs a `python` that has confluent-kafka.
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { compilePlugins, LINE_SINK } from '../support/connect/java-plugin.ts'
import { runChaosExample } from './support/chaos-example.ts'
import { GUIDES, JAVA_WORKER_GUIDE, readPage, runGuide } from './support/guide.ts'
import { UserProject } from './support/user-project.ts'

it('finds the bug in examples/chaos/non-idempotent-retry', async () => {
  const flags = '--expect exactly-once --faults lost-response'
  const found = await runChaosExample('non-idempotent-retry', flags, 'python %.py')
  expect(found).toEqual({ buggy: 'non-idempotent-retry', fixed: 'pass' })
})

it.each(GUIDES.filter(({ needsPython }) => needsPython))('$path runs as written', async (guide) => {
  await expect(runGuide(guide)).resolves.toBeUndefined()
})

it(`${JAVA_WORKER_GUIDE} runs as written`, async () => {
  const project = await UserProject.shared()
  await compilePlugins(join(project.path, 'target'), LINE_SINK)
  await expect(runGuide(readPage(JAVA_WORKER_GUIDE), project)).resolves.toBeUndefined()
})
