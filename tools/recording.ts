import { createHash } from 'node:crypto'
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { kafkaVersion } from '../fixture/launch/apache-kafka/jars.ts'

const ROOT = join(import.meta.dirname, '..')
const IMPORT = /^import\s[^'";]*(?:'[^']*'|;)/gm
const COMMENT_LINES = /^\s*(?:\/\/.*|\/\*\*[\s\S]*?\*\/)$/gm

/** Normalized responses by the name of their case. */
export type Responses<T> = Readonly<Record<string, T>>

export interface RecordingOptions {
  /** The file is `test/vectors/recordings/NAME.json`. */
  readonly name: string
  /** The command that runs the comparison. */
  readonly command: string
  /** Globs for the files that define the cases and their normalization, relative to `root`. */
  readonly sources: readonly string[]
  /** Cases that are generated, as JSON data. */
  readonly cases?: unknown
  /** Default: the pinned release of Apache Kafka. */
  readonly release?: string
  /** Default: the repository. */
  readonly root?: string
}

interface RecordingFile<T> {
  readonly release: string
  readonly fingerprint: string
  readonly responses: Responses<T>
}

/**
 * The responses of a pinned Java program to a set of cases. They are replayed as long as the cases
 * and the release stay the same, and KAFKETTE_RECORD is not 1.
 */
export class Recording<T> {
  readonly #path: string
  readonly #file: string
  readonly #command: string
  readonly #release: string
  readonly #fingerprint: string

  constructor({ name, command, sources, cases, release, root = ROOT }: RecordingOptions) {
    this.#path = `test/vectors/recordings/${name}.json`
    this.#file = join(root, this.#path)
    this.#command = command
    this.#release = release ?? `Apache Kafka ${kafkaVersion()}`
    this.#fingerprint = digest([sources.flatMap((glob) => readSources(root, glob)), cases])
  }

  /** Returns the recorded responses, or runs `record` and saves its result. */
  async replay(record: () => Promise<Responses<T>>): Promise<Responses<T>> {
    return this.load() ?? this.save(await record())
  }

  /** Returns null, and says why, if the caller has to run Java and `save` its responses. */
  load(): Responses<T> | null {
    const found = isForced() ? `${this.#path} is ignored (KAFKETTE_RECORD=1)` : this.#read()
    if (typeof found !== 'string') return found
    process.stderr.write(`${found}, so ${this.#release} runs live.\n`)
    return null
  }

  /** For tests that must not start Java. Throws if the recording is missing or stale. */
  require(): Responses<T> {
    const found = this.#read()
    if (typeof found === 'string') throw new Error(`${found}. ${this.#advice}`)
    return found
  }

  /** Returns the responses as a replay would. CI does not write them, because it cannot commit. */
  save(responses: Responses<T>): Responses<T> {
    // One line for each response keeps diffs readable.
    const lines = Object.entries(responses).map(
      ([name, response]) => `${JSON.stringify(name)}: ${sortedJson(response)}`,
    )
    const head = `"release": ${JSON.stringify(this.#release)}, "fingerprint": "${this.#fingerprint}"`
    const text = `{${head}, "responses": {\n${lines.join(',\n')}\n}}\n`
    if (process.env['CI'] === 'true' && !isForced()) {
      process.stderr.write(`warning: STALE RECORDING ${this.#path}. ${this.#advice}\n`)
    } else {
      mkdirSync(dirname(this.#file), { recursive: true })
      writeFileSync(this.#file, text)
      process.stderr.write(`Wrote ${this.#path}. Commit it if the comparison passes.\n`)
    }
    return (JSON.parse(text) as RecordingFile<T>).responses
  }

  get #advice(): string {
    return `Run \`${this.#command}\` with Java and Maven installed, and commit the new recording.`
  }

  /** Returns the reason if the recording cannot be used. */
  #read(): Responses<T> | string {
    if (!existsSync(this.#file)) return `${this.#path} is missing`
    let file: RecordingFile<T>
    try {
      file = JSON.parse(readFileSync(this.#file, 'utf8')) as RecordingFile<T>
    } catch {
      return `${this.#path} is not valid JSON`
    }
    if (file.release !== this.#release) return `${this.#path} was recorded from ${file.release}`
    if (file.fingerprint !== this.#fingerprint) return `The cases of ${this.#path} have changed`
    return file.responses
  }
}

/** Stands in for JSON data that is too large to record. The order of keys does not matter. */
export function digest(data: unknown): string {
  return createHash('sha256').update(sortedJson(data)).digest('hex').slice(0, 16)
}

function sortedJson(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  )
}

function isForced(): boolean {
  return process.env['KAFKETTE_RECORD'] === '1'
}

/** Returns the lines of each file without imports, comments, indentation and line endings. */
function readSources(root: string, glob: string): readonly (readonly string[])[] {
  const files = globSync(glob, { cwd: root }).sort()
  if (files.length === 0) throw new Error(`No file matches ${glob}, a source of a recording`)
  return files.map((file) =>
    readFileSync(join(root, file), 'utf8')
      .replaceAll('\r\n', '\n')
      .replaceAll(IMPORT, '')
      .replaceAll(COMMENT_LINES, '')
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== ''),
  )
}
