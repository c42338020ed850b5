// Where each language keeps an exercise, and how its program is compiled and started.
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { runTool } from './run-tool.ts'

export const LANGUAGE_NAMES = ['javascript', 'python', 'java'] as const

export type LanguageName = (typeof LANGUAGE_NAMES)[number]

/** `problem` is the compiler's output, or says what the student must install. */
export type Build = { readonly command: readonly string[] } | { readonly problem: string }

interface Language {
  /** The file that declares the client library. A teacher's folder may leave it out. */
  readonly buildFile: string
  /** The shell commands that install the client library. */
  readonly install: readonly string[]
  /** The lines for `.gitignore`. */
  readonly ignored: readonly string[]
  /** Relative to the project, with forward slashes. */
  readonly fileOf: (exercise: string) => string
  /** Throws `KafketteError` COMMAND if the language itself is not installed. */
  readonly build: (directory: string, file: string, signal: AbortSignal) => Promise<Build>
}

const IS_WINDOWS = process.platform === 'win32'
const VENV_PYTHON = IS_WINDOWS ? String.raw`.venv\Scripts\python.exe` : '.venv/bin/python'
const SYSTEM_PYTHON = IS_WINDOWS ? 'python' : 'python3'
const CLASSPATH_FILE = 'target/classpath.txt'
const CLASSES = 'target/exercises'
/** A graded program starts several times, and runs for only seconds. */
const FAST_START = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']

export const LANGUAGES: Readonly<Record<LanguageName, Language>> = {
  javascript: {
    buildFile: 'package.json',
    install: ['npm install'],
    ignored: ['node_modules/'],
    fileOf: (exercise) => `exercises/${exercise}.mjs`,
    async build(directory, file, signal) {
      const problem = await runTool(['node', '--check', file], directory, signal)
      // kafkajs passes a negative delay to setTimeout.
      const command = ['node', '--disable-warning=TimeoutNegativeWarning', file]
      return problem === null ? { command } : { problem }
    },
  },

  python: {
    buildFile: 'requirements.txt',
    install: [
      `${SYSTEM_PYTHON} -m venv .venv`,
      `${VENV_PYTHON} -m pip install -r requirements.txt`,
    ],
    ignored: ['.venv/', '__pycache__/'],
    fileOf: (exercise) => `exercises/${exercise.replaceAll('-', '_')}.py`,
    async build(directory, file, signal) {
      const own = join(directory, VENV_PYTHON)
      const python = existsSync(own) ? own : SYSTEM_PYTHON
      const problem = await runTool([python, '-m', 'py_compile', file], directory, signal)
      return problem === null ? { command: [python, '-u', file] } : { problem }
    },
  },

  java: {
    buildFile: 'pom.xml',
    install: [],
    ignored: ['target/'],
    fileOf: (exercise) => `src/main/java/${classNameOf(exercise)}.java`,
    build: buildJava,
  },
}

function classNameOf(exercise: string): string {
  return exercise.replaceAll(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase())
}

/** Compiles only this exercise and the classes that it uses, so that the others may be broken. */
async function buildJava(directory: string, file: string, signal: AbortSignal): Promise<Build> {
  const modifiedMs = (name: string): number =>
    statSync(join(directory, name), { throwIfNoEntry: false })?.mtimeMs ?? 0

  if (modifiedMs(CLASSPATH_FILE) <= modifiedMs('pom.xml')) {
    const flags = [`-Dmdep.outputFile=${CLASSPATH_FILE}`, '-Dmdep.regenerateFile=true']
    const maven = ['mvn', '--batch-mode', '--quiet', 'dependency:build-classpath', ...flags]
    const problem = await runTool(maven, directory, signal)
    if (problem !== null) return { problem }
  }

  const jars = readFileSync(join(directory, CLASSPATH_FILE), 'utf8').trim()
  const javac = ['javac', ...FAST_START.map((flag) => `-J${flag}`), '-proc:none', '-d', CLASSES]
  mkdirSync(join(directory, CLASSES), { recursive: true })
  const paths = ['-cp', jars, '-sourcepath', 'src/main/java']
  const problem = await runTool([...javac, ...paths, file], directory, signal)
  if (problem !== null) return { problem }

  const classpath = [CLASSES, 'src/main/resources', jars].join(delimiter)
  const mainClass = file.replaceAll(/.*\/|\.java$/g, '')
  return { command: ['java', ...FAST_START, '-cp', classpath, mainClass] }
}
