// Collects the text that a command may run. The text only selects which services are run.
import { readdirSync } from 'node:fs'
import { posix } from 'node:path'
import { readScript } from '../images/command-text.ts'
import type { ContainerFiles } from '../model/container-files.ts'
import type { ContainerSpec } from '../model/container-spec.ts'

const MAX_FILES = 50
const MAX_LOOKUPS = 5000
const WORD = /[\w./*-]+/g
const SCRIPT_FILE = /\.(ba)?sh$/
const SOURCE_FILE = /\.(py|[cm]?[jt]s|rb|go|ya?ml|tf|json)$|\/Makefile$/
/** A text that may run scripts without naming them. */
const RUNS_DIRECTORY =
  /[*$][\w{}".-]{0,80}\.(ba)?sh\b|\brun-parts\s|\bfor \w+ in [^;\n]{0,200}(\*|\b(ls|find)\s)|(-exec|xargs)\b.{0,40}sh\b/

export interface ReachableText {
  /** The command, the variables that it uses and the mounted shell scripts that it names. */
  readonly shell: string
  /** The other programs and definitions that it names. */
  readonly other: string
  /** Whether it names a script that is too large, or cannot be read. */
  readonly isPartial: boolean
}

/**
 * Reads only the files that the text names, because a mount may be unrelated data, or the host's
 * /proc in a monitoring service. With `listsAll`, it also reads those in each named directory.
 */
export function reachableText(
  { files, environment }: ContainerSpec,
  words: readonly string[],
  listsAll = false,
): ReachableText {
  const shell = new Set([withoutComments(words.join(' '))])
  const other: string[] = []
  const programDirectories = `.:/usr/local/bin:/usr/bin:/bin:${environment['PATH'] ?? ''}`.split(
    ':',
  )
  /** Includes the paths that the text names, as in `cd /scripts`. */
  const directories = new Set([...programDirectories, ...files.mounts.keys()])
  const seen = new Set<string>()
  let isPartial = false

  const readFile = (path: string): string | null => {
    try {
      const real = files.realPath(path)
      return real === null ? null : files.read(real)
    } catch {
      isPartial ||= SCRIPT_FILE.test(path)
      return null
    }
  }
  const visit = (path: string, lists: boolean): void => {
    const key = `${lists} ${path}`
    if (seen.has(key) || seen.size > MAX_LOOKUPS || other.length + shell.size > MAX_FILES) return
    seen.add(key)

    const text = SOURCE_FILE.test(path) ? readFile(path) : readScript({ readFile }, path)
    if (text !== null) {
      directories.add(posix.dirname(path))
      if (SOURCE_FILE.test(path)) other.push(text)
      else shell.add(withoutComments(text))
      return
    }

    const isParent = [...files.mounts.keys()].some((each) => posix.dirname(each) === path)
    if (directories.size < MAX_FILES && (isParent || files.find(path) !== null))
      directories.add(path)
    for (const child of lists ? listDirectory(files, path) : []) {
      if (SCRIPT_FILE.test(child) || (listsAll && SOURCE_FILE.test(child))) visit(child, false)
    }
  }
  const pathsOf = (word: string): string[] => {
    if (!/\/|\.\w/.test(word))
      return word === words[0] ? programDirectories.map((each) => posix.join(each, word)) : []

    // A variable may hold the directory, as in `$HERE/topics.sh`.
    const path = word.replace(/[^/]*\*.*/, '')
    const parents = /^\.\/|\*|\.(ba)?sh$/.test(word) ? [...directories] : []
    return [path, ...parents.map((each) => posix.join(each, path.replace(/^\w*\//, '')))]
  }

  const variables = new Map(Object.entries(environment))
  const used: string[] = []
  for (const text of shell) {
    const names = new Set(text.match(/(?<=\$\{?)\w+/g))
    const values = [...names].flatMap((name) => variables.get(name) ?? [])
    const lists = listsAll || RUNS_DIRECTORY.test(text)
    used.push(...values)

    for (const word of new Set([...values, text].join(' ').match(WORD))) {
      for (const path of pathsOf(word)) visit(posix.resolve(files.workingDirectory, path), lists)
    }
  }
  return { shell: [...shell, ...used].join('\n'), other: other.join('\n'), isPartial }
}

/** The container paths in a directory, in the order of a shell's `*`. */
export function listDirectory(files: ContainerFiles, directory: string): string[] {
  const mounted = [...files.mounts.keys()].filter((path) => posix.dirname(path) === directory)
  try {
    const real = files.realPath(directory)
    const names = real === null ? [] : readdirSync(files.find(real)?.path ?? '')
    return [...new Set([...mounted, ...names.map((name) => posix.join(directory, name))])].sort()
  } catch {
    return mounted.sort()
  }
}

function withoutComments(text: string): string {
  return text.replaceAll(/^[ \t]*#.*/gm, '').replaceAll(/\\\r?\n/g, ' ')
}
