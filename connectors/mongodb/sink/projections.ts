// Keeps or removes the fields in a list of dotted paths, in which `*` and `**` are wildcards.
import { splitList } from '../../../src/base/split-list.ts'
import { isDocument, type BsonDocument, type BsonValue } from '../../databases/bson/bson-values.ts'

/** Edits a document in place. */
export type Projection = (document: BsonDocument) => void

export function createProjection(isAllowList: boolean, list: string): Projection {
  const paths = splitList(list)
  if (isAllowList) return allowListOf(paths)
  const steps = paths.map((path) => path.split('.'))
  return (document) => {
    for (const path of steps) removePath(document, path)
  }
}

/** The document that a value is, or the documents that it contains as an array. */
export function documentsIn(value: BsonValue | undefined): BsonDocument[] {
  return (Array.isArray(value) ? value : [value]).filter(isDocument)
}

/** Listing a document keeps it, but keeps its fields only with `.*` or `.**`. */
function allowListOf(paths: readonly string[]): Projection {
  const patterns = paths.map((path) => path.split('.'))
  const prefixes = patterns.flatMap(([first = '']) =>
    /.\*$/.test(first) ? [first.slice(0, -1)] : [],
  )
  const isAllowed = (path: string): boolean => {
    const steps = path.split('.')
    const leadsTo = (pattern: readonly string[]): boolean =>
      steps.every((step, index) => pattern[index] === step || pattern[index] === '*')
    return prefixes.some((prefix) => path.startsWith(prefix)) || patterns.some(leadsTo)
  }
  const keepsAll = (prefix: string): boolean =>
    paths.some((path) => `${path}.`.startsWith(`${prefix}**.`))
  const project = (document: BsonDocument, prefix: string): void => {
    for (const [name, value] of document) {
      const inner = `${prefix}${name}.`
      if (!isAllowed(prefix + name)) document.delete(name)
      else if (!isDocument(value) || !keepsAll(inner))
        for (const child of documentsIn(value)) project(child, inner)
    }
  }
  return keepsAll('') ? () => undefined : (document) => project(document, '')
}

function removePath(document: BsonDocument, [step = '', ...rest]: readonly string[]): void {
  if (step === '**') return document.clear()
  const prefix = rest.length === 0 && step.endsWith('*') ? step.slice(0, -1) : null
  for (const [name, value] of document) {
    if (step === '*') {
      // As in Java, this removes every field that is not a document, even in `*.name`.
      if (!isDocument(value)) document.delete(name)
      else if (rest.length > 0) removePath(value, rest)
    } else if (prefix === null ? name === step : name.startsWith(prefix)) {
      if (rest.length === 0) document.delete(name)
      else for (const child of documentsIn(value)) removePath(child, rest)
    }
  }
}
