import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const LINK = /\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g
const SOURCE_PATH =
  /`((?:src|broker|connect|observer|simulator|fixture|launch|chaos|campaigns|scenarios|lessons|bench|cli|tools|test)\/(?:[\w./-]+(?:\.\w+|\/))?)`/g
const PAGE_PATH = /\b(docs\/[\w/-]+\.md)\b/g

const pages = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '*.md'], { cwd: ROOT })
  .toString()
  .trim()
  .split('\n')
  .filter((page) => existsSync(join(ROOT, page)))

it('links only to pages and headings that exist', () => {
  const broken = pages.flatMap((page) => {
    const text = readFileSync(join(ROOT, page), 'utf8')
    return [...text.matchAll(LINK)]
      .filter(([, path = '', heading]) => {
        const target = path === '' ? join(ROOT, page) : join(ROOT, dirname(page), path)
        return !existsSync(target) || (heading !== undefined && !anchors(target).has(heading))
      })
      .map(([link]) => `${page}: ${link}`)
  })
  expect(pages).toContain('README.md')
  expect(broken).toEqual([])
})

it('names only source files and pages that exist', () => {
  const sources = execFileSync('git', ['grep', '-l', 'docs/', '--', '*.ts'], { cwd: ROOT })
  const missing = (file: string, pattern: RegExp) =>
    [...readFileSync(join(ROOT, file), 'utf8').matchAll(pattern)]
      .filter(([, path = '']) => !existsSync(join(ROOT, path)))
      .map(([, path]) => `${file}: ${path}`)
  expect([
    ...pages
      .filter((page) => !page.startsWith('examples/'))
      .flatMap((page) => missing(page, SOURCE_PATH)),
    ...sources
      .toString()
      .trim()
      .split('\n')
      .flatMap((file) => missing(file, PAGE_PATH)),
  ]).toEqual([])
})

/** The anchors that GitHub derives from a page's headings. */
function anchors(page: string): ReadonlySet<string> {
  const headings = readFileSync(page, 'utf8').matchAll(/^#+ (.+)$/gm)
  const names = [...headings].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
  return new Set(names)
}
