// Programs that must not pass, the commands that lead a student, and a teacher's own exercises.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ROOT } from '../../../tools/build/manifest.ts'
import { UserProject } from '../support/user-project.ts'

const SEND = "await producer.send({ topic: 'payments', messages: [payment] })"

function solutionOf(name: string): string {
  return readFileSync(
    join(ROOT, 'test/vectors/exercise-solutions/javascript', `${name}.mjs`),
    'utf8',
  )
}

function change(name: string, text: string | RegExp, replacement: string): string {
  const changed = solutionOf(name).replace(text, replacement)
  expect(changed).not.toBe(solutionOf(name))
  return changed
}

/** The project finds kafkajs in the installation of its parent directory. */
async function createCourse(flags = ''): Promise<UserProject> {
  const project = await UserProject.shared()
  project.copy(
    'examples/exercises/javascript/exercises/acks.mjs',
    'class/javascript/exercises/refunds.mjs',
  )
  project.write('class/exercises.yaml', {
    exercises: [
      {
        name: 'refunds',
        task: 'Lose nothing.',
        hints: ['Only hint'],
        expect: { output: 'payments', guarantee: 'at-least-once' },
        faults: [{ fault: 'kill', before: 'Produce', topic: 'payments', unreplicated: true }],
      },
    ],
  })
  await project.run(`kafkette exercise init course --language javascript ${flags}`)
  return project
}

describe('a program does not pass if it', () => {
  it.each([
    ['exits at once', 'early-commit', () => '', 'never read the topic "orders"'],
    ['waits for ever', 'early-commit', () => 'setInterval(() => {}, 1000)', 'never read the topic'],
    ['writes nothing', 'early-commit', () => change('early-commit', SEND, ''), 'wrote nothing to'],
    [
      'never commits',
      'acks',
      () => change('acks', 'consumer.run({', 'consumer.run({ autoCommit: false,'),
      'never committed an offset',
    ],
    [
      'has its output built in',
      'acks',
      () =>
        change(
          'acks',
          'value: message.value',
          'value: JSON.stringify({ id: `${message.offset}`, amount: 1 })',
        ),
      'Not solved',
    ],
    [
      'keeps only the ID',
      'acks',
      () =>
        change(
          'acks',
          'value: message.value',
          'value: JSON.stringify({ id: JSON.parse(message.value).id })',
        ),
      'but it was',
    ],
    [
      'rejects valid orders',
      'poison-record',
      () =>
        change(
          'poison-record',
          'return {',
          'if (order.amount > 500) throw new Error()\n  return {',
        ),
      'is valid, but went to "invalid-orders"',
    ],
    [
      'forwards invalid orders',
      'poison-record',
      () => change('poison-record', 'order.customer.toLowerCase()', 'null'),
      'is invalid, but went to "payments"',
    ],
    [
      'commits its offsets just before its transaction',
      'transaction',
      () =>
        change(
          'transaction',
          /await transaction\.sendOffsets.*/,
          'await consumer.commitOffsets([{ topic, partition, offset: nextOffset }])',
        ),
      'was lost',
    ],
    ['uses no transaction', 'transaction', () => solutionOf('acks'), 'is in the output 2 times'],
    [
      'crashes at an invalid order before the fault',
      'poison-record',
      () =>
        change(
          'poison-record',
          /eachMessage: [^]*/,
          'eachMessage: async ({ message }) => JSON.parse(message.value).customer.length })',
        ),
      'never gets past the record',
    ],
    [
      'sleeps instead of waiting for its send',
      'early-commit',
      () =>
        change(
          'early-commit',
          SEND,
          `${SEND.replace('await ', '')}\nawait new Promise((resolve) => setTimeout(resolve, 100))`,
        ),
      'was lost',
    ],
    [
      'ignores errors instead of retrying',
      'retry-duplicates',
      () =>
        change('acks', /await producer\.send\(.*/, '$&.catch(() => {})').replace(
          'kafka.producer({',
          'kafka.producer({ retry: { retries: 0 },',
        ),
      'was lost',
    ],
    ['does not compile', 'acks', () => 'const = 1', 'SyntaxError'],
  ])('%s', async (_, name, source, reason) => {
    const project = await createCourse()
    project.write(`course/exercises/${name}.mjs`, source())

    expect(await project.run(`cd course && kafkette exercise run ${name}`, 1)).toContain(reason)
  })
})

it('watches the file, and continues with the next exercise', async () => {
  const project = await createCourse()
  await using watch = project.start('cd course && kafkette exercise watch')
  await expect.poll(() => watch.output).toMatch(/ignored-send \(1 of 8\)[^]*Not solved/)

  project.write('course/exercises/ignored-send.mjs', solutionOf('ignored-send'))
  await expect.poll(() => watch.output).toMatch(/Solved\.[^]*order-by-key \(2 of 8\)/)
  expect(await project.run('cd course/exercises && kafkette exercise list')).toMatch(
    /^solved +ignored-send .*\nnext +order-by-key /,
  )
})

it("grades by a teacher's manifest, whatever the student's files claim", async () => {
  const project = await createCourse('--from class')
  project.write('course/exercises.yaml', 'exercises: []')
  const progress = { format: 1, language: 'javascript', solved: ['refunds'], hints: {} }
  project.write('course/kafkette-progress.json', progress)
  const command =
    'cd course && kafkette exercise run --all --from ../class --junit ../grades.xml --json >../grades.json'

  expect(await project.run(command, 1)).toContain('with your rights')
  expect(project.read('grades.xml')).toMatch(
    /name="refunds".*<failure message="Record .* type="lost"/,
  )

  project.write('course/exercises/refunds.mjs', solutionOf('acks'))
  await project.run(command)
  expect(project.read('grades.xml')).toContain('tests="1" failures="0" errors="0"')
  expect(JSON.parse(project.read('grades.json'))).toMatchObject({
    format: 1,
    solved: 1,
    exercises: [{ name: 'refunds', isSolved: true, run: { verdict: 'pass' } }],
  })
})
