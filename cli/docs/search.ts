import { ConfigError } from '../../src/base/errors.ts'
import { listPages, type Page } from './manual.ts'
import { CONTENTS_LIST, replaceLinks, sectionsOf } from './markdown.ts'

/** The best line of a section. */
interface Hit {
  readonly place: string
  readonly line: string
  readonly found: readonly string[]
  readonly score: number
}

const EXCERPT_LENGTH = 100

/**
 * Returns `page#section: excerpt` for each section with a line that has all the words, best first.
 * If there is none, as for a pasted error message, it returns the lines with most words.
 */
export function searchPages(text: string): { matches: readonly string[]; isExact: boolean } {
  const words = text.toLowerCase().match(/[^\s"',;]+/g)
  if (words === null) throw new ConfigError('--search needs at least one word')

  const hits = listPages().flatMap((page) => searchPage(page, words))
  const most = hits.reduce((count, { found }) => Math.max(count, found.length), 0)
  const best = hits.filter(({ found }) => found.length === most).sort((a, b) => b.score - a.score)
  return { matches: best.map(formatHit), isExact: most === words.length }
}

function searchPage({ name, file }: Page, words: readonly string[]): readonly Hit[] {
  const hits: Hit[] = []
  const headings: string[] = []

  for (const { title, anchor, level, lines } of sectionsOf(file)) {
    headings.splice(Math.max(0, level - 1), Infinity, title)

    const text = replaceLinks(lines.join('\n').replace(CONTENTS_LIST, ''), (label) => label)
    const matching = text
      .split('\n')
      .map((line) => ({ line, found: words.filter((word) => line.toLowerCase().includes(word)) }))
      .filter(({ found }) => found.length > words.length / 2)
      .sort((a, b) => b.found.length - a.found.length)
    if (matching[0] === undefined) continue

    // The number of matching lines decides only between sections whose headings score alike.
    const score = scoreHeadings(headings, words) - 0.01 / matching.length
    hits.push({ ...matching[0], place: level > 1 ? `${name}#${anchor}` : name, score })
  }
  return hits
}

/**
 * `headings` leads from the page's title to the section's. A search word counts most in a heading
 * that covers much of the page, and a section ranks above its subsections.
 */
function scoreHeadings(headings: readonly string[], words: readonly string[]): number {
  let score = 0
  for (const word of words) {
    const depth = headings.findIndex((heading) => ` ${heading.toLowerCase()}`.includes(` ${word}`))
    if (depth !== -1) score += 1 / (depth + 1) + 1 / headings.length
  }
  return score
}

function formatHit({ place, line, found }: Hit): string {
  const start = Math.max(0, line.toLowerCase().indexOf(found[0] ?? '') - EXCERPT_LENGTH / 2)
  return `${place}: ${line.slice(start, start + EXCERPT_LENGTH).trim()}`
}
