// Checks the imports of the parts against their DEPS.list files.
import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { ROOT } from '../build/manifest.ts'
import { matches, parseDepsList, type DepsList } from './deps-list.ts'
import { listImports } from './imports.ts'
import { DEPS_FILE, PARTS } from './parts.ts'

/** The targets of each source file's imports. */
export type ImportGraph = ReadonlyMap<string, readonly string[]>

/** A part's public files fit on one screen. */
const MAX_PUBLIC_FILES = 25
/** Every part builds on this one, so it has no limit. */
const BASE_PART = 'src'
/** This entry allows the private files of every part too. */
const ANY_FILE = '*'

/** Returns one line for each problem in the repository. */
export function checkRepository(): string[] {
  const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')
  const lists = PARTS.map((part) => parseDepsList(part, read(`${part}/${DEPS_FILE}`)))

  const files = PARTS.flatMap((part) =>
    readdirSync(join(ROOT, part), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.tsx?$/.test(file) && !file.includes('node_modules'))
      .map((file) => `${part}/${file.replaceAll(sep, '/')}`),
  )
  return checkImports(lists, new Map(files.map((file) => [file, listImports(file, read(file))])))
}

export function checkImports(lists: readonly DepsList[], graph: ImportGraph): string[] {
  const listByPart = new Map(lists.map((list) => [list.part, list]))
  const problems: string[] = []

  for (const [file, targets] of graph) {
    for (const target of targets) {
      const reason = findViolation(file, target, listByPart)
      if (reason !== null) problems.push(`${file} imports ${target}, ${reason}`)
    }
  }
  return [...problems, ...lists.flatMap((list) => checkList(list, graph)), ...findCycles(graph)]
}

function findViolation(
  file: string,
  target: string,
  listByPart: ReadonlyMap<string, DepsList>,
): string | null {
  const own = listByPart.get(partOf(file))!
  const ownFile = `${own.part}/${DEPS_FILE}`
  const rules = own.rules.filter(({ importers }) => matchesAny(importers, file))
  const allowed = rules.flatMap((rule) => rule.allowed)

  if (rules.some(({ forbidden }) => matchesAny(forbidden, target))) {
    return `which ${ownFile} forbids`
  }
  if (partOf(target) === own.part) {
    return pointsUpward(own, file, target) ? `which is not in a lower layer of ${ownFile}` : null
  }
  if (!matchesAny(allowed, target)) return `which ${ownFile} does not allow`

  const other = listByPart.get(partOf(target))
  const isPrivate = other !== undefined && !matchesAny(other.publicPaths, target)
  return isPrivate && !allowed.includes(ANY_FILE)
    ? `which is not public in ${other.part}/${DEPS_FILE}`
    : null
}

function pointsUpward(list: DepsList, file: string, target: string): boolean {
  const from = findLayer(list, file)
  const to = findLayer(list, target)
  return from !== undefined && to !== undefined && from.path !== to.path && to.row >= from.row
}

/** The longest path applies, so one file can be in another row than its folder. */
function findLayer({ layers }: DepsList, file: string): { path: string; row: number } | undefined {
  return layers
    .flatMap((paths, row) => paths.map((path) => ({ path, row })))
    .filter(({ path }) => matches(path, file))
    .sort((a, b) => b.path.length - a.path.length)[0]
}

/** A list must cover the part's files, and have no entry that outlived its use. */
function checkList(list: DepsList, graph: ImportGraph): string[] {
  const { part, publicPaths, layers, rules } = list
  const files = [...graph.keys()].filter((file) => partOf(file) === part)
  const importedByOthers = [...graph]
    .filter(([file]) => partOf(file) !== part)
    .flatMap(([, targets]) => targets)

  const unused = [
    ...findUnmatched(publicPaths, importedByOthers),
    ...findUnmatched([...layers.flat(), ...rules.flatMap(({ importers }) => importers)], files),
    ...rules.flatMap(({ importers, allowed }) => {
      const covered = files.filter((file) => matchesAny(importers, file))
      const targets = covered.flatMap((file) => graph.get(file)!)
      return findUnmatched(allowed, targets)
    }),
  ]
  const problems = unused.map((entry) => `nothing uses ${entry}; remove it`)

  const unplaced = layers.length > 0 ? files.filter((file) => !findLayer(list, file)) : []
  problems.push(...unplaced.map((file) => `${file} is in no layer`))

  const publicCount = files.filter((file) => matchesAny(publicPaths, file)).length
  if (part !== BASE_PART && publicCount > MAX_PUBLIC_FILES) {
    problems.push(`expected at most ${MAX_PUBLIC_FILES} public files, but found ${publicCount}`)
  }
  return problems.map((problem) => `${part}/${DEPS_FILE}: ${problem}`)
}

function findCycles(graph: ImportGraph): string[] {
  const filesByPart = Map.groupBy(graph.keys(), partOf)
  const finished = new Set<string>()
  const cycles: string[] = []

  const visit = (part: string, path: readonly string[]): void => {
    if (path.includes(part)) {
      cycles.push(
        `Parts import each other: ${[...path.slice(path.indexOf(part)), part].join(' > ')}`,
      )
    } else if (!finished.has(part)) {
      const targets = (filesByPart.get(part) ?? []).flatMap((file) => graph.get(file)!)
      const others = new Set(targets.map(partOf).filter((other) => other !== part))
      for (const other of others) visit(other, [...path, part])
      finished.add(part)
    }
  }
  for (const part of filesByPart.keys()) visit(part, [])
  return cycles
}

function findUnmatched(entries: readonly string[], paths: readonly string[]): string[] {
  return entries.filter((entry) => !paths.some((path) => matches(entry, path)))
}

function matchesAny(entries: readonly string[], path: string): boolean {
  return entries.some((entry) => matches(entry, path))
}

function partOf(path: string): string {
  return path.split('/', 1)[0]!
}
