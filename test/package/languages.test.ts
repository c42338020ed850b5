// Needs Java 17, Maven, and a `python` that has confluent-kafka.
import { expect, it } from 'vitest'
import { runChaosExample } from './support/chaos-example.ts'
import { GUIDES, runGuide } from './support/guide.ts'
import { UserProject } from './support/user-project.ts'

it.each([
  ['java', 'mvn -B test', /Tests run: 1, Failures: 0, Errors: 0, Skipped: 0/],
  ['python', 'python -m unittest', /Ran 2 tests.*\n\nOK/],
])('examples/%s passes', async (example, command, summary) => {
  const project = await UserProject.shared()
  project.copy(`examples/${example}`)
  const output = await project.run(`npx kafkette start --brokers 3 --control-port 0 -- ${command}`)
  expect(output).toMatch(summary)
})

it('finds the bug in examples/chaos/non-idempotent-retry', async () => {
  const flags = '--expect exactly-once --faults lost-response'
  const found = await runChaosExample('non-idempotent-retry', flags, 'python %.py')
  expect(found).toEqual({ buggy: 'non-idempotent-retry', fixed: 'pass' })
})

it.each(GUIDES.filter(({ needsPython }) => needsPython))('$path runs as written', async (guide) => {
  await expect(runGuide(guide)).resolves.toBeUndefined()
})
