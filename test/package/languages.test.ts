// Needs a `python` that has confluent-kafka.
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { compilePlugins, LINE_SINK } from '../support/connect/java-plugin.ts'
import { runChaosExample } from './support/chaos-example.ts'
import { EXAMPLES, JAVA_WORKER_EXAMPLE, readExample, runExample } from './support/guide.ts'
import { UserProject } from './support/user-project.ts'

it('finds the bug in examples/chaos/non-idempotent-retry', async () => {
  const flags = '--expect exactly-once --faults lost-response'
  const found = await runChaosExample('non-idempotent-retry', flags, 'python %.py')
  expect(found).toEqual({ buggy: 'non-idempotent-retry', fixed: 'pass' })
})

it.each(EXAMPLES.filter(({ needsPython }) => needsPython))(
  'the example $name runs as written',
  async (example) => {
    await expect(runExample(example)).resolves.toBeUndefined()
  },
)

it(`the example "${JAVA_WORKER_EXAMPLE}" runs as written`, async () => {
  const project = await UserProject.shared()
  await compilePlugins(join(project.path, 'target'), LINE_SINK)
  await expect(runExample(readExample(JAVA_WORKER_EXAMPLE), project)).resolves.toBeUndefined()
})
