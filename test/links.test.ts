// Goal: no page sends its reader to a page or a heading that is not there.
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const LINK = /\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g

const pages = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '*.md'], { cwd: ROOT })
  .toString()
  .trim()
  .split('\n')
  .filter((page) => existsSync(join(ROOT, page)))

it('all links between the pages of the repository lead somewhere', () => {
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

/** As GitHub makes them of headings. */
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
