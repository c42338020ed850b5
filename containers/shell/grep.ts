// Implements GNU grep. The interpreter's grep differs in patterns and most option combinations.
import { posix } from 'node:path'
import { linesOf, type CommandCall, type Output } from './command.ts'
import { reject, runUtility } from './library-utilities.ts'
import { PosixRegex, quoteRegex } from './posix-regex.ts'
import { Operands, parseOptions, type Options } from './text-operands.ts'

const OPTIONS = `a:text c:count E:extended-regexp F:fixed-strings G:basic-regexp h:no-filename
  H:with-filename i:ignore-case l:files-with-matches L:files-without-match n:line-number
  o:only-matching P:perl-regexp q:quiet r:recursive R:dereference-recursive s:no-messages
  v:invert-match w:word-regexp x:line-regexp silent color colour line-buffered e:regexp= f:file=
  m:max-count= A:after-context= B:before-context= C:context= include= exclude= exclude-dir=`
const TROUBLE = 2

export async function grep(call: CommandCall): Promise<Output> {
  const args = call.args.map((arg, at) =>
    /^-\w*[emABC]$|^--$/.test(call.args[at - 1] ?? '') ? arg : arg.replace(/^-(\d+)$/, '-C$1'),
  )
  const { options, positionals } = parseOptions('grep', args, OPTIONS)
  if (options.has('P')) return runUtility('grep', call)

  const operands = new Operands('grep', call)
  const given = options.has('e') || options.has('f') ? [] : positionals.splice(0, 1)
  const patterns = [
    ...[...given, ...(options.get('e') ?? [])].flatMap((text) => text.split('\n')),
    ...(options.get('f') ?? []).flatMap((path) => splitLines(operands.read(path) ?? '')),
  ]
  const regexes = patterns.map((pattern) => compile(pattern, options))

  const isRecursive = options.has('r') || options.has('R')
  const roots = positionals.length > 0 ? positionals : [isRecursive ? '' : '-']
  const paths = isRecursive ? await listFiles(call, roots, options) : roots
  const hasNames = options.has('H') || paths.length > 1 || paths[0] !== roots[0]

  const output: string[] = []
  let isFound = false
  for (const path of paths) {
    const text = operands.read(path)
    if (text === null) continue

    const name = path === '-' ? '(standard input)' : path
    const label = hasNames && !options.has('h') ? [name] : []
    const lines = splitLines(text)
    const selected = select(lines, regexes, options)
    isFound ||= selected.size > 0

    if (options.has('q') || options.has('silent')) {
      if (isFound) return { exitCode: 0 }
    } else if (options.has('l') || options.has('L')) {
      if (selected.size > 0 === options.has('l')) output.push(name)
    } else if (options.has('c')) {
      output.push([...label, selected.size].join(':'))
    } else if (selected.size > 0 && text.includes('\0') && !options.has('a')) {
      reject('grep', 'binary input')
    } else {
      printLines({ lines, selected, label }, regexes, options, output)
    }
  }

  return {
    exitCode: operands.errors === '' ? Number(!isFound) : TROUBLE,
    stdout: operands.checkOutput(output.map((line) => `${line}\n`).join('')),
    stderr: options.has('s') ? '' : operands.errors,
  }
}

function splitLines(text: string): string[] {
  return linesOf(text).map((line) => line.replace(/\n$/, ''))
}

function compile(pattern: string, options: Options): PosixRegex {
  return new PosixRegex(options.has('F') ? quoteRegex(pattern) : pattern, {
    isExtended: options.has('E') || options.has('F'),
    ignoresCase: options.has('i'),
    extent: options.has('x') ? 'text' : options.has('w') ? 'word' : undefined,
  })
}

function select(
  lines: readonly string[],
  regexes: readonly PosixRegex[],
  options: Options,
): Set<number> {
  const maxCount = Number(options.get('m')?.at(-1) ?? -1)
  const selected = new Set<number>()
  for (const [index, line] of lines.entries()) {
    if (selected.size === maxCount) break
    if (regexes.some((regex) => regex.find(line) !== null) !== options.has('v')) selected.add(index)
  }
  return selected
}

function printLines(
  file: { lines: readonly string[]; selected: ReadonlySet<number>; label: readonly string[] },
  regexes: readonly PosixRegex[],
  options: Options,
  output: string[],
): void {
  const { lines, selected, label } = file
  const before = (options.get('B') ?? options.get('C'))?.at(-1)
  const after = (options.get('A') ?? options.get('C'))?.at(-1)

  let next = -1
  for (const center of selected) {
    const first = Math.max(center - Number(before ?? 0), next, 0)
    const last = Math.min(center + Number(after ?? 0), lines.length - 1)
    if ((before ?? after) !== undefined && first > next && (next >= 0 || output.length > 0))
      output.push('--')

    for (const [offset, line] of lines.slice(first, last + 1).entries()) {
      const isSelected = selected.has(first + offset)
      const prefix = options.has('n') ? [...label, first + offset + 1] : label
      const hasParts = isSelected !== options.has('v')
      const texts = options.has('o') ? findParts(line, hasParts ? regexes : []) : [line]
      for (const text of texts) output.push([...prefix, text].join(isSelected ? ':' : '-'))
    }
    next = last + 1
  }
}

/** The matches of any of the patterns that are not empty. */
function findParts(line: string, regexes: readonly PosixRegex[]): string[] {
  const parts: string[] = []
  for (let from = 0; ;) {
    const [match] = regexes
      .flatMap((regex) => regex.find(line, from) ?? [])
      .toSorted((a, b) => a.start - b.start || b.end - a.end)
    if (match === undefined) return parts

    if (match.end > match.start) parts.push(line.slice(match.start, match.end))
    from = Math.max(match.end, match.start + 1)
  }
}

async function listFiles(
  call: CommandCall,
  paths: readonly string[],
  options: Options,
): Promise<string[]> {
  const { files } = call.shell
  const found: string[] = []
  for (const path of paths) {
    const absolute = posix.resolve(call.cwd, path)
    const isListed = (option: string): boolean | undefined =>
      options.get(option)?.some((glob) => matchesGlob(posix.basename(path), glob))

    if (!files.has(absolute) || !(await files.stat(absolute)).isDirectory) {
      if (isListed('include') !== false && isListed('exclude') !== true) found.push(path)
    } else if (isListed('exclude-dir') !== true) {
      const prefix = path.replace(/[^/]$/, '$&/')
      const children = (await files.readdir(absolute)).map((name) => prefix + name)
      found.push(...(await listFiles(call, children, options)))
    }
  }
  return found
}

function matchesGlob(name: string, glob: string): boolean {
  const source = glob.replaceAll('.', '\\.').replaceAll('?', '.').replaceAll('*', '.*')
  return new PosixRegex(source, { isExtended: false, extent: 'text' }).find(name) !== null
}
