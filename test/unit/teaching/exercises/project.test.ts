import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { Input } from '../../../../scenarios/chaos/index.ts'
import { scenarioOf } from '../../../../teaching/exercises/exercise-scenario.ts'
import { findExercise, readExercises } from '../../../../teaching/exercises/manifest.ts'
import { ExerciseProject } from '../../../../teaching/exercises/project.ts'
import { ROOT } from '../../../../tools/build/manifest.ts'
import { projectFolder } from '../../../support/compose/project-folder.ts'

const builtIn = join(ROOT, 'examples/exercises')
const OWN = {
  name: 'own-one',
  task: 'Lose nothing.',
  hints: ['First', 'Last'],
  expect: { output: 'payments', guarantee: 'at-least-once' },
  faults: [{ fault: 'rebalance' }],
}

function teacherFolder(exercises: object[] = [OWN], files: Record<string, string> = {}): string {
  const starter = { 'python/exercises/own_one.py': 'pass' }
  return projectFolder({ 'exercises.yaml': { exercises }, ...starter, ...files })
}

describe('a manifest', () => {
  it.each([
    [{ name: '../up' }, /exercises\[0\]\.name: expected lower-case words/],
    [{ hint: [] }, /unknown field "hint".*hints/],
    [{ lesson: 'nothing' }, /lesson: expected a lesson/],
    [{ faults: [] }, /at least one fault/],
    [{ faults: [{ fault: 'kil' }] }, /exercise "own-one": .*faults\[0\]/],
    [{ expect: { output: 'payments' } }, /exercise "own-one": .*guarantee/],
    [{ record: { value: { number: '{id}' } } }, /a value with the field id/],
  ])('with %j names its mistake', (fields, message) => {
    expect(() => readExercises(teacherFolder([{ ...OWN, ...fields }]))).toThrow(message)
  })

  it('cannot use a name twice', () => {
    expect(() => readExercises(teacherFolder([OWN, OWN]))).toThrow('two exercises have the name')
  })

  it('suggests the nearest name', () => {
    expect(() => findExercise(readExercises(builtIn), 'ack')).toThrow('"acks"')
  })

  it('gives each run records that no other run has', () => {
    const [first, second] = [1, 2].map(() => {
      const { input } = scenarioOf(findExercise(readExercises(builtIn), 'acks'), ['unused'])
      return (input as Input).records as (index: number) => object
    })

    expect(first!(3)).toMatchObject({ key: 'dara', value: { amount: expect.any(Number) } })
    expect(first!(3)).toEqual(first!(3))
    expect(first!(3)).not.toEqual(second!(3))
  })
})

describe('a project', () => {
  function create(from = teacherFolder()): ExerciseProject {
    return ExerciseProject.create(join(projectFolder({}), 'course'), 'python', { builtIn, from })
  }

  it("has a teacher's files, and the built-in build file unless they replace it", () => {
    const files = { 'python/README.txt': 'Hello', 'python/.venv/big': '', 'solutions/own.py': '' }
    const { directory } = create(teacherFolder([OWN], files))
    const has = (file: string) => existsSync(join(directory, file))

    expect(['README.txt', 'requirements.txt', 'exercises.yaml'].every(has)).toBe(true)
    expect(['.venv', 'solutions', 'exercises/acks.py'].some(has)).toBe(false)
  })

  it('needs a starter for each exercise', () => {
    expect(() => create(teacherFolder([{ ...OWN, name: 'other' }]))).toThrow(
      'has no starter in python',
    )
  })

  it('never replaces a file', () => {
    const directory = projectFolder({ 'package.json': 'mine' })

    expect(() => ExerciseProject.create(directory, 'javascript', { builtIn })).toThrow(
      'is not empty',
    )
    expect(readFileSync(join(directory, 'package.json'), 'utf8')).toBe('mine')
  })

  it('remembers solved exercises and hints, also for a command in a subdirectory', () => {
    const first = create()
    const [exercise] = first.exercises
    expect(first.revealHint(exercise!)).toEqual(['First'])
    first.setSolved(exercise!, true)

    const again = ExerciseProject.find(join(first.directory, 'exercises'), { builtIn })
    expect(again.next).toBeUndefined()
    expect([1, 2].map(() => again.revealHint(exercise!).length)).toEqual([2, 2])

    again.setSolved(exercise!, false)
    expect(first.next?.name).toBe('own-one')
  })

  it('reads a progress file with a BOM and CRLF, and names a damaged one', () => {
    const project = create()
    const path = join(project.directory, 'kafkette-progress.json')
    writeFileSync(path, `\uFEFF${readFileSync(path, 'utf8').replaceAll('\n', '\r\n')}`)
    expect(project.progress.language).toBe('python')

    writeFileSync(path, '{"format":2}')
    expect(() => project.progress).toThrow('kafkette-progress.json')
  })
})
