// The one writer of the files that options name. `checkOutputs` runs before the work starts.
import {
  accessSync,
  closeSync,
  constants,
  openSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, extname, join, resolve, sep } from 'node:path'
import { attempt } from '../base/attempt.ts'
import { ConfigError, messageOf } from '../base/errors.ts'

/**
 * Each signature recognizes the output of an earlier run. No list of inputs is complete, because
 * scripts and applications open files of their own, so any other content counts as an input.
 */
const FORMATS = {
  junit: {
    title: 'a JUnit report',
    extension: '.xml',
    signature: /^\s*(<\?xml[^>]*>\s*)?<testsuite/,
  },
  page: {
    title: 'a page by Kafkette',
    extension: '.html',
    signature: /^<!doctype html>[^]*<title>[^<]*Kafkette/,
  },
  ready: {
    title: 'a ready file',
    extension: '.json',
    signature: /^\{.*"(pids":\[|services":\[\{"name":)/,
  },
  verdict: { title: 'a verdict', extension: '.json', signature: /^\{"scenario":/ },
  history: { title: 'a history', extension: '.jsonl', signature: /^\{"index":\d+,"atMs":/ },
  timeline: {
    title: 'a timeline',
    extension: '.md',
    signature: /^# \S+(: \w+\n|\n\n(Mode |- \d|$))/,
  },
  schedule: { title: 'a schedule', extension: '.json', signature: /"format": "kafkette-schedule"/ },
  campaign: { title: "a campaign's state", extension: '.jsonl', signature: /^\{.*"commit":/ },
  scenario: { title: 'a scenario file', extension: '.mjs', signature: /\bdefineScenario\b/ },
}
const HEAD_BYTES = 16_384
const MAX_LINKS = 40
/** Text without the syntax of any script, config or document. */
const PLACEHOLDER = /^[\w .]*\s*$/
/** The shell has opened these, and they may lead to a regular file. */
const DESCRIPTOR = /^\/(dev\/(std\w+|fd\/\d+)|proc\/self\/fd\/\d+)$/

export type OutputFormat = keyof typeof FORMATS

export interface NamedPath {
  /** The flag or option that an error names. */
  readonly option: string
  readonly path: string
}

export interface OutputFileOptions extends NamedPath {
  readonly format: OutputFormat
  /** The user has agreed to replace any file that is not a known input. */
  readonly isForced?: boolean
}

/** Throws `ConfigError` if an output would replace an input or another output. Changes nothing. */
export function checkOutputs(
  outputs: readonly OutputFileOptions[],
  inputs: readonly NamedPath[] = [],
): void {
  for (const [index, output] of outputs.entries()) {
    const { option, path } = output
    if (DESCRIPTOR.test(path) || attempt(() => statSync(path).isFile()) === false) continue

    const identity = identify(path)
    const other = [...inputs, ...outputs.slice(0, index)].find(
      (each) => identify(each.path) === identity,
    )
    if (other !== undefined) {
      throw new ConfigError(
        `${option} would overwrite ${path}, which ${other.option} also uses; choose another file`,
      )
    }

    if (!isReplaceable(output, inputs)) {
      const { title } = FORMATS[output.format]
      throw new ConfigError(
        `${option} would overwrite ${path}, which is not ${title} and may be an input; choose another file, or delete it first`,
      )
    }
  }
}

/** Throws `ConfigError`. For an output that is first written when the work has ended. */
export function checkWritable(option: string, path: string): void {
  try {
    const stats = statSync(path, { throwIfNoEntry: false })
    if (path === '' || stats?.isDirectory()) throw new Error('it is not a file')
    accessSync(stats === undefined ? `${dirname(path)}/` : path, constants.W_OK)
  } catch (error) {
    throw new ConfigError(`cannot write ${option} "${path}": ${messageOf(error)}`)
  }
}

/** Writes a file that `checkOutputs` has accepted. Throws `ConfigError`. */
export function writeOutput(
  option: string,
  path: string,
  text: string,
  flag: 'w' | 'wx' = 'w',
): void {
  try {
    writeFileSync(path, text, { flag })
  } catch (error) {
    throw new ConfigError(`${option}: ${messageOf(error)}`)
  }
}

function isReplaceable(
  { path, format, isForced }: OutputFileOptions,
  inputs: readonly NamedPath[],
): boolean {
  const { signature, extension } = FORMATS[format]
  const stats = attempt(() => statSync(path))
  if (stats === null) return true

  const head = attempt(() => readHead(path))
  if (head === null) return false
  if (head.trim() === '' || signature.test(head)) return true

  const real = realPathOf(path)
  const isInInput = inputs.some((each) => real.startsWith(realPathOf(each.path) + sep))
  if (isInInput || stats.nlink > 1) return false
  return isForced === true || (extname(real) === extension && PLACEHOLDER.test(head))
}

/** The same for every link to a file and every spelling of its path, even if it does not exist yet. */
function identify(path: string): string {
  const stats = attempt(() => statSync(path, { bigint: true }))
  if (stats !== null && stats.ino !== 0n) return `${stats.dev}:${stats.ino}`
  return process.platform === 'linux' ? realPathOf(path) : realPathOf(path).toLowerCase()
}

function realPathOf(path: string, links = 0): string {
  const real = attempt(() => realpathSync.native(path))
  if (real !== null || dirname(path) === path) return real ?? path

  const parent = realPathOf(dirname(path), links)
  const target = links < MAX_LINKS ? attempt(() => readlinkSync(path)) : null
  return target === null
    ? join(parent, basename(path))
    : realPathOf(resolve(parent, target), links + 1)
}

function readHead(path: string): string {
  const bytes = Buffer.alloc(HEAD_BYTES)
  const fd = openSync(path, 'r')
  try {
    return bytes.toString('utf8', 0, readSync(fd, bytes))
  } finally {
    closeSync(fd)
  }
}
