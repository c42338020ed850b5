// Most batches have no match, and one pass over their bytes shows that without decoding a record.
import { PREFIX_BYTES } from '../../../platform/registry/client/wire-format.ts'
import { Reader } from '../../../src/wire/reader.ts'
import { BATCH_HEADER_BYTES } from '../../../src/wire/record-batch.ts'
import type { RecordDecoder } from '../../../platform/history/records/record-decoder.ts'
import { MAX_SEARCH_LENGTH } from '../../model/record-search.ts'

/** ASCII that JSON may escape or space differently, letters with a third case, and U+FFFD. */
const UNSTABLE = /[^\w\P{ASCII}-]|[σµß\uFFFD]/iu
/** Decoding writes these for characters that are stored unescaped. */
const ESCAPE = /\\\w{0,5}|^u00\w{0,2}/gi
/** Beyond this, a batch is searched record by record, so that the search can yield. */
const MAX_SKIMMED_CHARS = 1_000_000
const PARTS = ['key', 'value'] as const

function longestWord(search: string): string {
  const text = search.slice(0, MAX_SEARCH_LENGTH).toWellFormed()
  const words = text.replaceAll(ESCAPE, ' ').split(UNSTABLE)
  return words.sort((a, b) => b.length - a.length)[0] ?? ''
}

/**
 * Matches the longest word of a search in bytes that were read as Latin-1. Data without that word
 * cannot match the search.
 */
export function compileWordFilter(search: string): RegExp {
  const source = longestWord(search).replaceAll(/\P{ASCII}/gu, (char) => {
    const cases = [char, char.toLowerCase(), char.toUpperCase()]
    const encodings = new Set(cases.map((each) => Buffer.from(each).toString('latin1')))
    // In skimmed text, the character stands for itself.
    return `(?:${[char, ...encodings].join('|')}|${'\\\\u....'.repeat(char.length)})`
  })
  return new RegExp(source, 'i')
}

/** Whether decoding may produce a word that the bytes of an uncompressed batch do not contain. */
export function mayDecodeTo(word: RegExp, batch: Buffer, decoder: RecordDecoder): boolean {
  const reader = new Reader(batch, BATCH_HEADER_BYTES)
  let skimmedChars = 0

  while (reader.remaining > 0) {
    const end = reader.varint() + reader.position
    reader.int8()
    reader.varlong()
    reader.varint()

    for (const part of PARTS) {
      const length = Math.max(0, reader.varint())
      const start = reader.advance(length)
      if (length < PREFIX_BYTES || batch[start] !== 0) continue

      const payload = batch.subarray(start + PREFIX_BYTES, start + length)
      const text = decoder.skim(part, batch.readInt32BE(start + 1), payload)
      if (text === null || word.test(text)) return true

      skimmedChars += text.length
      if (skimmedChars > MAX_SKIMMED_CHARS) return true
    }
    reader.advance(end - reader.position)
  }
  return false
}
