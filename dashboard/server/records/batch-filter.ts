// Most batches have no match, and one pass over their bytes shows that without decoding a record.
import { MAX_SEARCH_LENGTH } from '../../model/record-search.ts'

/** ASCII that JSON may escape or space differently, letters with a third case, and U+FFFD. */
const UNSTABLE = /[^\w\P{ASCII}-]|[σµß\uFFFD]/iu
/** Decoding writes these for characters that are stored unescaped. */
const ESCAPE = /\\\w{0,5}|^u00\w{0,2}/gi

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
