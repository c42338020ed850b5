import { resolve } from 'node:path'
import { present } from '../../src/base/assert.ts'
import type { Random } from '../../src/ports/random.ts'
import { readTextFile } from '../command-config.ts'
import { compilePatternOption } from '../console/pattern-option.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { ToolError } from '../tool-errors.ts'
import { toolHost } from '../tool-host.ts'

/** Returns the value of the record with the given index. The buffer must not be modified. */
export type Payloads = (index: number) => Buffer

/** Larger than any common batch, so that compression gains nothing from repeated payloads. */
const POOL_BYTES = 4 * 1024 * 1024
const LETTER_A = 65
const LETTER_COUNT = 26

export function randomLetter(): number {
  return LETTER_A + Math.floor(Math.random() * LETTER_COUNT)
}

/**
 * Random capital letters, as in Kafka. They are generated in advance and reused, because the only
 * thread also has to run the producer.
 */
export function randomPayloads(sizeBytes: number, recordCount: number, random: Random): Payloads {
  const count = Math.min(recordCount, Math.ceil(POOL_BYTES / sizeBytes))
  const pool = Buffer.allocUnsafe(count * sizeBytes)
  for (let at = 0; at < pool.length; at += 1) pool[at] = LETTER_A + (random.u32() % LETTER_COUNT)
  return (index) => {
    const start = (index % count) * sizeBytes
    return pool.subarray(start, start + sizeBytes)
  }
}

export function monotonicPayloads(index: number): Buffer {
  return Buffer.from(String(index))
}

/** Picks a random payload of the file for each record. Throws `ToolError` if it has none. */
export function filePayloads(
  path: string,
  delimiter: string | null,
  random: Random,
  io: ToolIo,
): Payloads {
  io.out(`Reading payloads from: ${resolve(path)}`)
  const text = toolHost().exists(path) ? readTextFile(path) : ''
  if (text === '') throw new ToolError('File does not exist or empty file provided.')
  const payloads = splitPayloads(text, delimiter).map((payload) => Buffer.from(payload))
  io.out(`Number of records read: ${payloads.length}`)
  if (payloads.length === 0) throw new ToolError(`${path} has a delimiter but no payloads`)
  return () => present(payloads[random.below(payloads.length)], 'a payload')
}

/**
 * Splits like `java.util.Scanner`, which ignores one delimiter at each end. `delimiter` is a Java
 * pattern. The default accepts any line ending.
 */
export function splitPayloads(text: string, delimiter: string | null): readonly string[] {
  const payloads = split(text, delimiter)
  if (payloads[0] === '') payloads.shift()
  if (payloads.at(-1) === '') payloads.pop()
  return payloads
}

function split(text: string, delimiter: string | null): string[] {
  if (delimiter === null || delimiter === '\\n') return text.split(/\r\n|\n|\r/)
  // A literal delimiter needs far less time and memory than the pattern matcher.
  if (/^[^\\^$.|?*+()[\]{}]+$/.test(delimiter)) return text.split(delimiter)
  const pattern = compilePatternOption('--payload-delimiter', delimiter)
  return pattern.split(text, { keepsTrailingEmpty: true })
}
