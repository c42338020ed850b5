import { existsSync, readdirSync } from 'node:fs'
import { dirname, join, posix, relative } from 'node:path'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { PACKAGE_ROOT } from '../environment.ts'
import { findContributorPage } from './contributor-pages.ts'
import {
  replaceLinks,
  sectionsOf,
  selectSection,
  slugOf,
  type MarkdownSection,
} from './markdown.ts'
import { MOVED_PAGES } from './moved-pages.ts'

export interface Page {
  /** The path below `docs/`, without `.md`. A README has the name of its folder. */
  readonly name: string
  readonly file: string
}

/** A page, or some of its sections. */
export interface Passage {
  readonly page: Page
  readonly sections: readonly MarkdownSection[]
}

export const DOCS_FOLDER: string = join(PACKAGE_ROOT, 'docs')

const INDEX = 'index'
const PAGES_OUTSIDE_DOCS = {
  readme: 'README.md',
  changelog: 'CHANGELOG.md',
  contributing: 'CONTRIBUTING.md',
  'security-policy': 'SECURITY.md',
}
/** If several pages have the same short name, the earliest folder wins. */
const FOLDER_ORDER = ['.', 'guides', 'reference']
const MAX_SUGGESTIONS = 4

export function listPages(): readonly Page[] {
  if (!existsSync(DOCS_FOLDER)) {
    throw new KafketteError('NO_DOCS', `${DOCS_FOLDER} does not exist; reinstall the package`)
  }
  const pagesIn = (folder: string, prefix: string): readonly Page[] =>
    (existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [])
      .filter((path) => path.endsWith('.md') && !path.includes('node_modules'))
      .map((path) => ({ name: nameOf(prefix + path) || INDEX, file: join(folder, path) }))

  return [
    ...pagesIn(DOCS_FOLDER, ''),
    ...pagesIn(join(PACKAGE_ROOT, 'examples'), 'examples/'),
    ...Object.entries(PAGES_OUTSIDE_DOCS).map(([name, path]) => ({
      name,
      file: join(PACKAGE_ROOT, path),
    })),
  ]
    .filter(({ file }) => existsSync(file))
    .sort((a, b) => compareNames(a.name, b.name))
}

/**
 * Finds what a name or the target of a link refers to, with its optional `#section`. `others` are
 * further pages that the name can mean. Throws `ConfigError` for an unknown page or section.
 */
export function findPassage(link: string): Passage & { readonly others: readonly string[] } {
  const [text = '', heading = ''] = link.split('#')
  const wanted = nameOf(text) || INDEX
  const pages = listPages()

  const [name, ...otherNames] = knownNames(pages).filter((each) =>
    `/${each}`.endsWith(`/${wanted}`),
  )
  if (name === undefined) throw unknownPage(pages, text)

  const passage = findSection(pages, name, heading)
  const others = pages
    .filter((page) => page !== passage.page && otherNames.includes(page.name))
    .map((page) => page.name)
  return { ...passage, others }
}

/** Returns the text for a terminal. A link to another page shows the name that opens it. */
export function formatPassage({ page, sections }: Passage): string {
  const names = new Map(listPages().map(({ file, name }) => [file, name]))
  const text = sections.flatMap(({ lines }) => lines).join('\n')

  return replaceLinks(text.trimEnd(), (label, target) => {
    if (target.startsWith('#')) return label
    if (URL.canParse(target)) return `${label} <${target}>`

    const [path = '', anchor] = target.split('#')
    const file = join(dirname(page.file), path)
    const name = names.get(file) ?? relative(PACKAGE_ROOT, file)
    return anchor === undefined ? `${label} <${name}>` : `${label} <${name}#${anchor}>`
  })
}

function findSection(pages: readonly Page[], name: string, heading: string): Passage {
  const anchor = slugOf(heading)
  const [moved] = openPlace(pages, MOVED_PAGES.get(`${name}#${anchor}`))
  if (moved !== undefined) return moved

  const candidates = [name, MOVED_PAGES.get(name)].flatMap((place) => openPlace(pages, place))
  for (const { page, sections } of candidates) {
    const selected = selectSection(sections, anchor)
    if (selected.length > 0) return { page, sections: selected }
  }

  const anchors = candidates.flatMap(({ sections }) => sections.map((section) => section.anchor))
  throw new ConfigError(`Page "${name}" has no section "${heading}"${didYouMean(anchor, anchors)}`)
}

/** `place` is the full name of a page, with an optional `#anchor`. */
function openPlace(pages: readonly Page[], place = ''): readonly Passage[] {
  const [name, anchor = ''] = place.split('#')
  return pages
    .filter((page) => page.name === name)
    .map((page) => ({ page, sections: selectSection(sectionsOf(page.file), anchor) }))
}

/** The names of the current pages and of those that have moved. */
function knownNames(pages: readonly Page[]): readonly string[] {
  const moved = [...MOVED_PAGES.keys()].filter((name) => !name.includes('#'))
  return [...new Set([...pages.map(({ name }) => name), ...moved])].sort(compareNames)
}

function compareNames(a: string, b: string): number {
  const rank = (name: string): number => {
    const index = FOLDER_ORDER.indexOf(posix.dirname(name))
    return index === -1 ? FOLDER_ORDER.length : index
  }
  return rank(a) - rank(b) || (a < b ? -1 : 1)
}

function unknownPage(pages: readonly Page[], text: string): ConfigError {
  const wanted = nameOf(text)
  const names = knownNames(pages).flatMap((name) => [posix.basename(name), name])
  const related = pages.flatMap(({ name, file }) =>
    name.includes(wanted)
      ? name
      : sectionsOf(file).flatMap(({ anchor }) => (anchor === wanted ? `${name}#${anchor}` : [])),
  )

  const hint =
    related.length > 0 && related.length <= MAX_SUGGESTIONS
      ? ` (did you mean ${related.map((name) => `"${name}"`).join(' or ')}?)`
      : didYouMean(wanted, names)
  return new ConfigError(
    `Unknown page "${text}"${hint}; use --list for all pages, or --search to search their text`,
  )
}

/** Returns the path in a clone of a page that this installation does not include, or else null. */
export function findOmittedPage(link: string): string | null {
  const path = findContributorPage(nameOf(link.replace(/#.*/, '')))
  return path === null || existsSync(join(PACKAGE_ROOT, path)) ? null : path
}

function nameOf(path: string): string {
  // Without its case, the policy's file name would be that of the security reference.
  if (posix.basename(path) === 'SECURITY.md') return 'security-policy'

  return path
    .trim()
    .toLowerCase()
    .replaceAll('\\', '/')
    .replaceAll(/\s+/g, '-')
    .replace(/^(.*\/)?docs(\/|$)|^(\.{0,2}\/)+/, '')
    .replace(/(^|\/)readme\.md$|\.md$|\/$/, '')
}
