// A student's project: its starter files, and the file with their progress.
import { constants, copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import * as v from 'valibot'
import { ConfigError } from '../../src/base/errors.ts'
import {
  array,
  assertValid,
  integer,
  object,
  oneOf,
  plainObject,
  string,
  type Infer,
} from '../../src/base/value-schema.ts'
import { writeAtomically } from '../../src/real/detached-cluster.ts'
import { readYamlFile } from '../../src/real/yaml-file.ts'
import { LANGUAGE_NAMES, LANGUAGES, type LanguageName } from './languages.ts'
import { MANIFEST, readExercises, type Exercise } from './manifest.ts'

const PROGRESS = 'kafkette-progress.json'
export const REPLAYS = 'replays'

const progressSchema = object({
  format: oneOf([1]),
  language: oneOf(LANGUAGE_NAMES),
  solved: array(string),
  /** How many hints of each exercise the student has seen. */
  hints: v.pipe(plainObject, v.record(string, integer(0))),
})

type Progress = Infer<typeof progressSchema>

export interface Sources {
  /** The folder of the built-in exercises. */
  readonly builtIn: string
  /** A teacher's folder, which replaces them. */
  readonly from?: string | undefined
}

export class ExerciseProject {
  readonly directory: string
  readonly exercises: readonly Exercise[]

  /** Throws `ConfigError`. */
  private constructor(directory: string, { builtIn, from }: Sources) {
    const hasOwnManifest = existsSync(join(directory, MANIFEST))
    this.directory = directory
    this.exercises = readExercises(from ?? (hasOwnManifest ? directory : builtIn))
  }

  /** Finds the project in this directory or a parent. Throws `ConfigError`. */
  static find(start: string, sources: Sources): ExerciseProject {
    for (let directory = resolve(start); ; directory = dirname(directory)) {
      if (existsSync(join(directory, PROGRESS))) return new ExerciseProject(directory, sources)
      if (dirname(directory) !== directory) continue

      throw new ConfigError(
        `Neither this directory nor a parent has ${PROGRESS}. Change to your project, ` +
          'or create one with "kafkette exercise init DIR --language javascript"',
      )
    }
  }

  /** Never replaces a file. Throws `ConfigError`, before it writes any. */
  static create(directory: string, name: LanguageName, sources: Sources): ExerciseProject {
    const copies = listCopies(name, sources)
    const progress: Progress = { format: 1, language: name, solved: [], hints: {} }
    const ignored = [...LANGUAGES[name].ignored, `${REPLAYS}/`]
    if (existsSync(directory) && readdirSync(directory).some((entry) => entry !== '.git'))
      throw new ConfigError(`${directory} is not empty; choose a new directory`)

    for (const [file, source] of copies) {
      mkdirSync(dirname(join(directory, file)), { recursive: true })
      copyFileSync(source, join(directory, file), constants.COPYFILE_EXCL)
    }
    if (!copies.has('.gitignore'))
      writeFileSync(join(directory, '.gitignore'), `${ignored.join('\n')}\n`)
    writeProgress(directory, progress)
    return new ExerciseProject(resolve(directory), sources)
  }

  /** Reads the file each time, because `watch` may run in another terminal. Throws `ConfigError`. */
  get progress(): Progress {
    const path = join(this.directory, PROGRESS)
    const progress = readYamlFile(path)
    assertValid(progressSchema, progress, path)
    return progress
  }

  /** Undefined once all are solved. */
  get next(): Exercise | undefined {
    const { solved } = this.progress
    return this.exercises.find(({ name }) => !solved.includes(name))
  }

  /** Relative to the project. */
  fileOf({ name }: Exercise): string {
    return LANGUAGES[this.progress.language].fileOf(name)
  }

  setSolved({ name }: Exercise, isSolved: boolean): void {
    const { progress } = this
    const others = progress.solved.filter((each) => each !== name)
    writeProgress(this.directory, { ...progress, solved: isSolved ? [...others, name] : others })
  }

  /** Returns the hints that the student has seen, with one more if there is one. */
  revealHint({ name, hints }: Exercise): readonly string[] {
    const { progress } = this
    const seen = Object.hasOwn(progress.hints, name) ? (progress.hints[name] ?? 0) : 0
    const count = Math.min(seen + 1, hints.length)
    writeProgress(this.directory, { ...progress, hints: { ...progress.hints, [name]: count } })
    return hints.slice(0, count)
  }
}

function writeProgress(directory: string, progress: Progress): void {
  writeAtomically(join(directory, PROGRESS), `${JSON.stringify(progress, null, 2)}\n`)
}

/** The source of each file of a new project. Throws `ConfigError` if an exercise has no starter. */
function listCopies(name: LanguageName, { builtIn, from }: Sources): Map<string, string> {
  const { buildFile, fileOf, ignored } = LANGUAGES[name]
  const exercises = readExercises(from ?? builtIn)
  const starters = join(from ?? builtIn, name)
  const missing = exercises.find((each) => !existsSync(join(starters, fileOf(each.name))))
  if (missing !== undefined) {
    const path = join(starters, fileOf(missing.name))
    throw new ConfigError(
      `The exercise "${missing.name}" has no starter in ${name}; expected ${path}`,
    )
  }

  const copies = new Map([[buildFile, join(builtIn, name, buildFile)]])
  for (const entry of readdirSync(starters, { recursive: true, withFileTypes: true })) {
    const source = join(entry.parentPath, entry.name)
    const file = relative(starters, source)
    const isInstalled = file.split(/[/\\]/).some((part) => ignored.includes(`${part}/`))
    if (entry.isFile() && !isInstalled) copies.set(file, source)
  }
  if (from !== undefined) copies.set(MANIFEST, join(from, MANIFEST))
  return copies
}
