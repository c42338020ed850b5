import { ConfigError } from '../../../src/base/errors.ts'
import type { BatchRecord } from '../../../platform/history/records/batches.ts'
import type { RecordDecoder } from '../../../platform/history/records/record-decoder.ts'
import { compileSearch, findMatch, MAX_SEARCH_LENGTH } from '../../model/record-search.ts'
import type { RecordMatch } from '../../model/records.ts'
import { compileWordFilter } from './batch-filter.ts'
import { mayDecodeTo } from '../../../platform/history/records/skim-batch.ts'

/** A larger batch is searched record by record, so that the search can yield. */
const MAX_FILTERED_BYTES = 4 * 1024 * 1024
const SCOPES = ['all', 'key', 'value', 'headers', 'exactKey']

/** Searches records as the page shows them, which is after decoding. */
export class RecordMatcher {
  /** The first reason why data that starts like a schema ID was searched as bytes. */
  decodeError: string | undefined
  readonly #text: string
  readonly #scope: string
  readonly #decoder: RecordDecoder | null
  readonly #pattern: RegExp
  readonly #word: RegExp
  /** Set if the text is hexadecimal, such as `0xff01`. */
  readonly #bytes: Buffer | null

  /** Throws `ConfigError`. */
  constructor(text: string, scope: string, decoder: RecordDecoder | null) {
    if (!SCOPES.includes(scope)) {
      throw new ConfigError(`"searchIn" must be one of ${SCOPES.join(', ')}, not "${scope}"`)
    }
    if (scope !== 'exactKey' && text.length > MAX_SEARCH_LENGTH) {
      throw new ConfigError(`A search may have ${MAX_SEARCH_LENGTH} characters, not ${text.length}`)
    }

    this.#text = text
    this.#scope = scope
    this.#decoder = decoder
    this.#pattern = compileSearch(scope === 'exactKey' ? '' : text)
    this.#word = compileWordFilter(text)
    this.#bytes =
      /^0x[\da-f]+$/i.test(text) && text.length % 2 === 0 ? Buffer.from(text.slice(2), 'hex') : null
  }

  /** False if no record of an uncompressed batch can match. */
  mayMatch(batch: Buffer): boolean {
    if (batch.length > MAX_FILTERED_BYTES) return true
    if (this.#bytes !== null && batch.includes(this.#bytes)) return true
    if (this.#word.test(batch.toString('latin1'))) return true
    return this.#decoder !== null && mayDecodeTo(this.#word, batch, this.#decoder)
  }

  /** The decoder must have loaded the record's schemas. */
  match({ key, value, headers }: BatchRecord): RecordMatch | null {
    if (this.#scope === 'exactKey') return key && this.#matchExactKey(key)

    const found = this.#matchPart('key', key) ?? this.#matchPart('value', value)
    if (found !== null || !this.#covers('headers')) return found

    for (const header of headers) {
      const text = `${header.key}: ${header.value?.toString() ?? ''}`
      const match =
        findMatch(this.#pattern, 'header', text) ?? this.#matchBytes('header', header.value)
      if (match !== null) return match
    }
    return null
  }

  #covers(scope: string): boolean {
    return this.#scope === 'all' || this.#scope === scope
  }

  #matchPart(part: 'key' | 'value', bytes: Buffer | null): RecordMatch | null {
    if (bytes === null || !this.#covers(part)) return null

    const text = this.#decode(part, bytes) ?? bytes.toString()
    return findMatch(this.#pattern, part, text) ?? this.#matchBytes(part, bytes)
  }

  #matchBytes(part: RecordMatch['part'], bytes: Buffer | null): RecordMatch | null {
    if (this.#bytes === null || bytes?.includes(this.#bytes) !== true) return null
    return { part, before: '', text: this.#text, after: '' }
  }

  /** The quotes of a decoded string are optional. */
  #matchExactKey(key: Buffer): RecordMatch | null {
    const text = this.#text
    const json = this.#decode('key', key)
    const isEqual =
      key.toString() === text ||
      this.#bytes?.equals(key) === true ||
      (json !== null && (json === text || json === JSON.stringify(text)))
    return isEqual ? { part: 'key', before: '', text, after: '' } : null
  }

  #decode(part: 'key' | 'value', bytes: Buffer): string | null {
    const decoded = this.#decoder?.toJson(part, bytes) ?? null
    if (decoded === null) return null
    if ('error' in decoded) {
      this.decodeError ??= decoded.error
      return null
    }
    return decoded.json
  }
}
