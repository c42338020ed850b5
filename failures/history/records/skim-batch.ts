import { PREFIX_BYTES } from '../../../platform/registry/client/wire-format.ts'
import { SCHEMA_HEADERS } from '../../../src/base/schema-headers.ts'
import { Reader } from '../../../src/wire/reader.ts'
import { BATCH_HEADER_BYTES } from '../../../src/wire/record-batch.ts'
import type { RecordDecoder } from './record-decoder.ts'

/** Beyond this, a batch is searched record by record, so that the search can yield. */
const MAX_SKIMMED_CHARS = 1_000_000
const PARTS = ['key', 'value'] as const

/** Whether decoding may produce a word that the bytes of an uncompressed batch do not contain. */
export function mayDecodeTo(word: RegExp, batch: Buffer, decoder: RecordDecoder): boolean {
  // Only a payload with a prefix can be skimmed.
  if (PARTS.some((part) => batch.includes(SCHEMA_HEADERS[part]))) return true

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
