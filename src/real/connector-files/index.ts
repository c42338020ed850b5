// Reads connector files: properties, JSON request bodies, and Strimzi resources in YAML or JSON.
import { Pair, parseLines } from 'dot-properties'
import { ConfigFileError } from '../../base/config-file-error.ts'
import { ConfigError } from '../../base/errors.ts'
import { indexLines } from '../../base/line-index.ts'
import { readLimitedText } from '../input-file.ts'
import type { ConnectorDefinition, ConnectorFile, FileProblem } from './definitions.ts'
import { readDocuments } from './document-reader.ts'
import { overriddenProblem } from './entry.ts'
import { parseJsonDocument } from './json-documents.ts'

export type { ConnectorDefinition, ConnectorFile, LocatedSettings } from './definitions.ts'

/**
 * Returns the connectors and workers in a file, and calls `warn` for each part of them that is
 * ignored. Rejects with a `ConfigError` that names the file if it has neither, or if one is malformed.
 */
export async function readConnectorFile(
  path: string,
  warn: (message: string) => void,
): Promise<ConnectorFile> {
  // A file of Kubernetes manifests may hold many other resources.
  const maxMib = /\.(?:json|ya?ml)$/i.test(path) ? 16 : 1
  const file = await parse(path, readLimitedText(path, path, maxMib), normalizeNumber)
  const all = [...file.connectors, ...file.workers]
  for (const { worker } of file.mirrorMakers) {
    warn(
      `${path}:${worker.line}: the KafkaMirrorMaker2 resource is ignored; only "connect check" reads it`,
    )
  }
  if (all.length === 0) throw new ConfigError(`${path}: the file defines no connector`)
  for (const { isFatal, line, message } of all.flatMap(({ problems }) => problems)) {
    if (isFatal) throw new ConfigError(`${path}:${line}: ${message}`)
    warn(`${path}:${line}: ${message}`)
  }
  return file
}

/**
 * Returns everything in a file of at most 1 MiB, including connectors that have fatal problems.
 * JSON numbers stay as they are written, as in the REST API. Rejects with `ConfigError`.
 */
export async function inspectConnectorFile(path: string): Promise<ConnectorFile> {
  return await parse(path, readLimitedText(path), (source) => source)
}

/** Like `inspectConnectorFile`, for text that has no file name. */
export async function inspectConnectorText(text: string): Promise<ConnectorFile> {
  return await parse('text', text.replace(/^\uFEFF/, ''), (source) => source)
}

async function parse(
  path: string,
  text: string,
  numberText: (source: string) => string,
): Promise<ConnectorFile> {
  if (isYaml(path, text)) return await parseYaml(path, text)
  const connector = text.trimStart().startsWith('{') ? null : parseProperties(path, text)
  if (connector === null || looksLikeJson(connector)) {
    return readDocuments(path, parseJsonDocument(path, text, numberText))
  }
  return { connectors: [connector], workers: [], mirrorMakers: [], otherResources: 0 }
}

async function parseYaml(path: string, text: string): Promise<ConnectorFile> {
  const { parseManifests } = await import('../yaml-file.ts')
  try {
    return readDocuments(path, parseManifests(path, text))
  } catch (error) {
    if (!(error instanceof ConfigFileError) || !/\{\{[-\s.]/.test(text)) throw error
    throw new ConfigFileError(
      path,
      error.line,
      `${error.problem}. If the file is a template, render it first`,
    )
  }
}

function isYaml(path: string, text: string): boolean {
  if (/^\s*(?:\[|\{\s*["}])/.test(text)) return false
  if (/^connector\.class[ \t]*=/m.test(text)) return false
  return /\.ya?ml$/i.test(path) || /^[ \t-]*["']?apiVersion["']?[ \t]*:/m.test(text)
}

/** Almost any text parses as properties, which would hide a JSON syntax error. */
function looksLikeJson({ path, config }: ConnectorDefinition): boolean {
  if ('connector.class' in config) return false
  return /\.json$/i.test(path) || Object.keys(config).some((name) => /^[{[]/.test(name))
}

function parseProperties(path: string, text: string): ConnectorDefinition {
  const lineAt = indexLines(text)
  const values = new Map<string, string>()
  const lines = new Map<string, number>()
  const problems: FileProblem[] = []
  for (const node of parseLines(text, true)) {
    if (!(node instanceof Pair)) continue
    const { key, value, range } = node
    const [line, earlier] = [lineAt(range?.[0] ?? 0), lines.get(key)]
    if (earlier !== undefined && values.get(key) !== value) {
      problems.push(overriddenProblem(key, earlier, line))
    }
    values.set(key, value)
    lines.set(key, line)
  }
  const [name, line] = [values.get('name') ?? '', lines.values().next().value ?? 1]
  const config = Object.fromEntries(values)
  return { name, config, path, line, lines, problems, format: 'properties', target: 'STARTED' }
}

/** Releases have accepted `1.0` and `1e3` for integer settings. A long must keep all its digits. */
function normalizeNumber(source: string): string {
  return Number.isSafeInteger(Number(source)) ? String(Number(source)) : source
}
