import { lazyPackage } from '../../../../src/base/lazy-package.ts'
import { isJsonMap, type JsonValue } from './json-document.ts'

/** Later drafts have larger numbers. */
export type JsonSchemaDraft = 4 | 6 | 7 | 2019 | 2020

const SITE = /^https?:\/\/json-schema\.org\//
const DYNAMIC_REFERENCE = /"\$(?:dynamic|recursive)Ref":"#\w*"/g

function modularDraft(draft: string, ...vocabularies: string[]): (readonly [string, string])[] {
  const all = ['applicator', 'content', 'core', 'meta-data', 'validation', ...vocabularies]
  return ['schema', ...all.map((name) => `meta/${name}`)].map((path) => [
    `draft/${draft}/${path}`,
    `ajv/dist/refs/json-schema-${draft}/${path}.json`,
  ])
}

/** The copies that ajv ships, by their path on json-schema.org. */
const FILES = new Map([
  ['draft-04/schema', 'ajv-draft-04/dist/refs/json-schema-draft-04.json'],
  ['draft-06/schema', 'ajv/dist/refs/json-schema-draft-06.json'],
  ['draft-07/schema', 'ajv/dist/refs/json-schema-draft-07.json'],
  ...modularDraft('2019-09', 'format'),
  ...modularDraft('2020-12', 'format-annotation', 'unevaluated'),
])

function metaSchemaPathOf(document: JsonValue): string {
  const uri = isJsonMap(document) ? document.get('$schema') : null
  return typeof uri === 'string' && SITE.test(uri) ? uri.replace(SITE, '') : ''
}

/** Returns null if `$schema` is absent or unknown. */
export function findDraft(document: JsonValue): JsonSchemaDraft | null {
  const match = /^draft[-/](0[467]|2019|2020)\b/.exec(metaSchemaPathOf(document))
  return match === null ? null : (Number(match[1]) as JsonSchemaDraft)
}

/** Whether `$schema` is the URI without a version, which Confluent reads as draft 04. */
export function isUnversioned(document: JsonValue): boolean {
  return /^schema#?$/.test(metaSchemaPathOf(document))
}

/** Returns the text of the meta-schema with this URI, or null. */
export function findMetaSchema(uri: string): string | null {
  const file = SITE.test(uri) ? FILES.get(uri.replace(SITE, '')) : undefined
  if (file === undefined) return null
  const schema = lazyPackage<{ readonly $schema: string }>(file)()
  // In a vocabulary, a dynamic reference stands for the draft's whole meta-schema.
  return JSON.stringify(schema).replaceAll(DYNAMIC_REFERENCE, () => `"$ref":"${schema.$schema}"`)
}
