import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { PACKAGE_ROOT } from '../environment.ts'

export interface Page {
  /** The path below `docs/`, without `.md`. A README has the name of its folder. */
  readonly name: string
  readonly file: string
}

/** A heading and the lines up to the next heading. */
export interface Section {
  readonly anchor: string
  readonly level: number
  readonly lines: string[]
}

export const DOCS_FOLDER: string = join(PACKAGE_ROOT, 'docs')

const INDEX = 'index'
const PAGES_OUTSIDE_DOCS = {
  readme: 'README.md',
  changelog: 'CHANGELOG.md',
  contributing: 'CONTRIBUTING.md',
}
/** If several pages have the same short name, the earliest folder wins. */
const FOLDER_ORDER = ['.', 'guides', 'reference']
/** Comments and anchors, which a Markdown viewer does not show either. */
const INVISIBLE = /^<!--[^]*?-->\s*|<a id="[^"]*"><\/a>\s*/gm
const EXCERPT_LENGTH = 100
const MAX_SUGGESTIONS = 4

export function listPages(): readonly Page[] {
  if (!existsSync(DOCS_FOLDER)) {
    throw new KafketteError('NO_DOCS', `${DOCS_FOLDER} does not exist; reinstall the package`)
  }
  const pagesIn = (folder: string, prefix: string): readonly Page[] =>
    (existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [])
      .filter((path) => path.endsWith('.md') && !path.includes('node_modules'))
      .map((path) => ({ name: nameOf(prefix + path) || INDEX, file: join(folder, path) }))
  const rank = ({ name }: Page): number => {
    const index = FOLDER_ORDER.indexOf(posix.dirname(name))
    return index === -1 ? FOLDER_ORDER.length : index
  }
  return [
    ...pagesIn(DOCS_FOLDER, ''),
    ...pagesIn(join(PACKAGE_ROOT, 'examples'), 'examples/'),
    ...Object.entries(PAGES_OUTSIDE_DOCS).map(([name, path]) => ({
      name,
      file: join(PACKAGE_ROOT, path),
    })),
  ]
    .filter(({ file }) => existsSync(file))
    .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1))
}

/**
 * Returns the pages that a name or the target of a link can mean, best first. Throws `ConfigError`
 * if there is none.
 */
export function findPages(text: string): readonly [Page, ...Page[]] {
  const pages = listPages()
  const wanted = nameOf(text) || INDEX
  const [first, ...others] = pages.filter(({ name }) => `/${name}`.endsWith(`/${wanted}`))
  if (first !== undefined) return [first, ...others]
  const names = pages.flatMap(({ name }) => [posix.basename(name), name])
  const related = pages.flatMap(({ name, file }) =>
    name.includes(wanted)
      ? name
      : sectionsOf(file).flatMap(({ anchor }) => (anchor === wanted ? `${name}#${anchor}` : [])),
  )
  const hint =
    related.length > 0 && related.length <= MAX_SUGGESTIONS
      ? ` (did you mean ${related.map((name) => `"${name}"`).join(' or ')}?)`
      : didYouMean(wanted, names)
  throw new ConfigError(
    `Unknown page "${text}"${hint}; use --list for all pages, or --search to search their text`,
  )
}

/** Returns a page, or one of its sections with the subsections. */
export function readPage(page: Page, anchor = ''): string {
  const sections = sectionsOf(page.file)
  if (anchor === '') return textOf(sections)
  const start = sections.findIndex((section) => section.anchor === slugOf(anchor))
  const found = sections[start]
  if (found === undefined) {
    const anchors = sections.map((section) => section.anchor)
    throw new ConfigError(
      `Page "${page.name}" has no section "${anchor}"${didYouMean(anchor, anchors)}`,
    )
  }
  const end = sections.findIndex(({ level }, index) => index > start && level <= found.level)
  return textOf(sections.slice(start, end === -1 ? undefined : end))
}

/**
 * Returns `page#section: excerpt` for each section with a line that has all the words. A pasted
 * message has words of its own, so failing that, it returns the lines with most of the words.
 */
export function searchPages(text: string): { matches: readonly string[]; isExact: boolean } {
  const words = text.toLowerCase().match(/[^\s"',;]+/g)
  if (words === null) throw new ConfigError('--search needs at least one word')
  const hits = listPages().flatMap(({ name, file }) =>
    sectionsOf(file).flatMap(({ anchor, level, lines }) => {
      const place = level > 1 ? `${name}#${anchor}` : name
      return lines
        .map((line) => ({
          place,
          line,
          found: words.filter((word) => line.toLowerCase().includes(word)),
        }))
        .filter(({ found }) => found.length > words.length / 2)
    }),
  )
  const most = hits.reduce((count, { found }) => Math.max(count, found.length), 0)
  const excerpts = new Map<string, string>()
  for (const { place, line, found } of hits) {
    if (found.length < most || excerpts.has(place)) continue
    const start = Math.max(0, line.toLowerCase().indexOf(found[0] ?? '') - EXCERPT_LENGTH / 2)
    excerpts.set(place, `${place}: ${line.slice(start, start + EXCERPT_LENGTH).trim()}`)
  }
  return { matches: [...excerpts.values()], isExact: most === words.length }
}

/** Splits a Markdown file at its headings, and gives them the anchors that GitHub would. */
export function sectionsOf(file: string): readonly Section[] {
  const text = readFileSync(file, 'utf8').replaceAll(INVISIBLE, '')
  const sections: Section[] = []
  const seen = new Map<string, number>()
  let isCode = false
  for (const line of text.split(/\r?\n/)) {
    if (line.startsWith('```')) isCode = !isCode
    const [, marks = '', title = ''] = (isCode ? null : /^(#+) (.+)/.exec(line)) ?? []
    if (marks !== '' || sections.length === 0) {
      const slug = slugOf(title)
      const repeats = seen.get(slug) ?? 0
      seen.set(slug, repeats + 1)
      const anchor = repeats === 0 ? slug : `${slug}-${repeats}`
      sections.push({ anchor, level: marks.length, lines: [] })
    }
    sections.at(-1)?.lines.push(line)
  }
  return sections
}

function slugOf(title: string): string {
  return title
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')
}

function textOf(sections: readonly Section[]): string {
  return sections
    .flatMap(({ lines }) => lines)
    .join('\n')
    .trimEnd()
}

function nameOf(path: string): string {
  return path
    .trim()
    .toLowerCase()
    .replaceAll('\\', '/')
    .replaceAll(/\s+/g, '-')
    .replace(/^(.*\/)?docs(\/|$)|^(\.{0,2}\/)+/, '')
    .replace(/(^|\/)readme\.md$|\.md$|\/$/, '')
}
