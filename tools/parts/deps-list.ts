// The format of DEPS.list. CONTRIBUTING.md describes it with an example.

export interface ImportRule {
  /** The files that the rule applies to. */
  readonly importers: readonly string[]
  readonly allowed: readonly string[]
  readonly forbidden: readonly string[]
}

/** Every path is relative to the repository. */
export interface DepsList {
  readonly part: string
  readonly publicPaths: readonly string[]
  /** A folder may import only from earlier rows. */
  readonly layers: readonly (readonly string[])[]
  readonly rules: readonly ImportRule[]
}

interface Section {
  readonly heading: string
  readonly rows: string[][]
}

/** Throws if a section is unknown, so that a misspelt rule is never ignored. */
export function parseDepsList(part: string, text: string): DepsList {
  const inPart = (path: string): string => `${part}/${path}`
  const publicPaths: string[] = []
  const layers: string[][] = []
  const rules: ImportRule[] = []

  for (const { heading, rows } of splitSections(part, text)) {
    const [name, ...folders] = heading.split(/:?\s+/)
    const entries = rows.flat()

    if (heading === 'public') {
      publicPaths.push(...entries.map(inPart))
    } else if (heading === 'layers') {
      layers.push(...rows.map((row) => row.map(inPart)))
    } else if (name === 'imports') {
      rules.push({
        importers: (folders.length > 0 ? folders : ['']).map(inPart),
        allowed: entries.filter((entry) => !entry.startsWith('!')),
        forbidden: entries.filter((entry) => entry.startsWith('!')).map((entry) => entry.slice(1)),
      })
    } else {
      throw new Error(
        `${part}/DEPS.list: expected [public], [layers] or [imports], but found [${heading}]`,
      )
    }
  }
  return { part, publicPaths, layers, rules }
}

/** An entry that ends in `/` or `*` is a prefix. Any other entry is one file or module. */
export function matches(entry: string, path: string): boolean {
  if (entry.endsWith('*')) return path.startsWith(entry.slice(0, -1))
  return entry.endsWith('/') ? path.startsWith(entry) : path === entry
}

function splitSections(part: string, text: string): Section[] {
  const sections: Section[] = []
  const lines = text.split('\n').map((line) => line.replace(/#.*/, '').trim())

  for (const line of lines.filter((each) => each !== '')) {
    const heading = /^\[(.*)\]$/.exec(line)?.[1]
    const current = sections.at(-1)

    if (heading !== undefined) sections.push({ heading, rows: [] })
    else if (current !== undefined) current.rows.push(line.split(/\s+/))
    else throw new Error(`${part}/DEPS.list: expected a section's heading, but found "${line}"`)
  }
  return sections
}
