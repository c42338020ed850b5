import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { sectionsOf } from '../../cli/docs/markdown.ts'

const LINK = /\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g
export const PAGE_PATH = /(?<![\w/.-])(docs\/[\w/.-]+\.md)\b/g

/** The relative links of a page. `page` and each `target` are relative to `root`. */
export function linksOf(root: string, page: string) {
  return [...readFileSync(join(root, page), 'utf8').matchAll(LINK)].map(([link, path, anchor]) => ({
    shown: `${page}: ${link}`,
    target: path ? posix.join(posix.dirname(page), path) : page,
    anchor,
  }))
}

export function brokenLinks(root: string, pages: readonly string[]) {
  const anchors = new Map<string, ReadonlySet<string>>()
  const hasAnchor = (file: string, anchor: string) => {
    if (!anchors.has(file)) anchors.set(file, anchorsOf(file))
    return anchors.get(file)!.has(anchor)
  }
  return pages
    .flatMap((page) => linksOf(root, page))
    .filter(({ target, anchor }) => {
      const file = join(root, target)
      return !existsSync(file) || (anchor !== undefined && !hasAnchor(file, anchor))
    })
    .map(({ shown }) => shown)
}

/** The paths that `pattern` captures in the files, and that do not exist below `root`. */
export function missingPaths(root: string, files: readonly string[], pattern: RegExp) {
  return files.flatMap((file) =>
    [...readFileSync(join(root, file), 'utf8').matchAll(pattern)]
      .filter(([, path = '']) => !existsSync(join(root, path)))
      .map(([, path]) => `${file}: ${path}`),
  )
}

function anchorsOf(file: string) {
  const explicit = [...readFileSync(file, 'utf8').matchAll(/<a id="([^"]+)">/g)].map(
    ([, id]) => id!,
  )
  return new Set([...sectionsOf(file).map(({ anchor }) => anchor), ...explicit])
}
