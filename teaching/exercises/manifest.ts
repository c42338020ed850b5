// Reads the manifest of a folder of exercises. The built-in exercises have the same form as a teacher's.
import { join } from 'node:path'
import * as v from 'valibot'
import { defineScenario, type Scenario } from '../../scenarios/chaos/index.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import {
  array,
  assertValid,
  expected,
  nonEmptyString,
  object,
  plainObject,
  string,
} from '../../src/base/value-schema.ts'
import { readYamlFile } from '../../src/real/yaml-file.ts'
import { LESSON_ORDER } from '../model/course.ts'
import { scenarioOf, type Grading } from './exercise-scenario.ts'

export const MANIFEST = 'exercises.yaml'

/** The name also becomes that of a Python file and a Java class. */
const NAME = /^(?=.{1,60}$)[a-z][a-z\d]*(-[a-z\d]+)*$/

export interface Exercise extends Grading {
  /** What the program must achieve, without the fix. */
  readonly task: string
  /** The lesson that explains the topic. */
  readonly lesson?: string
  readonly hints: readonly string[]
}

const record = v.pipe(
  object({ key: v.optional(string), value: plainObject }),
  v.check(({ value }) => value['id'] === '{id}', 'expected a value with the field id: "{id}"'),
)
const exercise = object({
  name: v.pipe(string, v.regex(NAME, expected('lower-case words with hyphens'))),
  task: nonEmptyString,
  lesson: v.optional(v.picklist(LESSON_ORDER, expected('a lesson of "kafkette demo --list"'))),
  hints: array(nonEmptyString),
  input: v.optional(nonEmptyString),
  record: v.optional(record),
  deadLetter: v.optional(object({ topic: nonEmptyString, record })),
  expect: plainObject,
  faults: v.pipe(array(plainObject), v.minLength(1, expected('at least one fault'))),
})
const manifest = object({
  exercises: v.pipe(array(exercise), v.minLength(1, expected('at least one exercise'))),
})

/** Throws `ConfigError`, with the file and the field. */
export function readExercises(folder: string): readonly Exercise[] {
  const path = join(folder, MANIFEST)
  const content = readYamlFile(path)
  assertValid(manifest, content, path)

  const exercises = content.exercises as unknown as readonly Exercise[]
  for (const each of exercises) {
    if (exercises.find(({ name }) => name === each.name) !== each)
      throw new ConfigError(`${path}: two exercises have the name "${each.name}"`)
    checkScenario(path, each)
  }
  return exercises
}

/** Throws `ConfigError`. */
export function findExercise(exercises: readonly Exercise[], name: string): Exercise {
  const found = exercises.find((each) => each.name === name)
  if (found !== undefined) return found

  const names = exercises.map((each) => each.name)
  const hint = didYouMean(name, names) || `; the exercises are ${names.join(', ')}`
  throw new ConfigError(`There is no exercise "${name}"${hint}`)
}

function checkScenario(path: string, grading: Grading): void {
  const app: Scenario['app'] = ['unused']
  try {
    defineScenario(scenarioOf(grading, app))
  } catch (error) {
    throw new ConfigError(`${path}: exercise "${grading.name}": ${messageOf(error)}`)
  }
}
