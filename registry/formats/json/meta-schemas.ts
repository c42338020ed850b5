import type { Ajv, AnySchemaObject, Options, ValidateFunction } from 'ajv'
import { lazyPackage } from '../../../src/base/lazy-package.ts'
import { InvalidSchemaError } from '../schema-format.ts'
import { isObject, toPlain, type JsonValue } from './json-document.ts'

/** Later drafts have larger numbers. */
export type Draft = 4 | 6 | 7 | 2019 | 2020

type AjvModule = { readonly default: new (options: Options) => Ajv }

const ajv07 = lazyPackage<AjvModule>('ajv')
const draft06 = lazyPackage<AnySchemaObject>('ajv/dist/refs/json-schema-draft-06.json')

const DRAFTS: Readonly<Record<Draft, { readonly uri: string; readonly load: () => AjvModule }>> = {
  4: { uri: 'http://json-schema.org/draft-04/schema', load: lazyPackage('ajv-draft-04') },
  6: { uri: 'http://json-schema.org/draft-06/schema', load: ajv07 },
  7: { uri: 'http://json-schema.org/draft-07/schema', load: ajv07 },
  2019: { uri: 'https://json-schema.org/draft/2019-09/schema', load: lazyPackage('ajv/dist/2019') },
  2020: { uri: 'https://json-schema.org/draft/2020-12/schema', load: lazyPackage('ajv/dist/2020') },
}
const validators = new Map<Draft, ValidateFunction>()

/** Returns null if `$schema` is absent or unknown. */
export function findDraft(document: JsonValue): Draft | null {
  const uri = isObject(document) ? document.get('$schema') : null
  if (typeof uri !== 'string') return null
  const match = /^https?:\/\/json-schema\.org\/draft[-/](0[467]|2019|2020)\b/.exec(uri)
  return match === null ? null : (Number(match[1]) as Draft)
}

export function createAjv(draft: Draft, options: Options = {}): Ajv {
  const { default: DraftAjv } = DRAFTS[draft].load()
  const common = { strict: false, validateFormats: false, validateSchema: false } as const
  return new DraftAjv({ ...common, logger: false, ...options })
}

/** Throws `InvalidSchemaError` if the draft's meta-schema rejects the schema at `location`. */
export function checkMetaSchema(schema: JsonValue, draft: Draft, location: string): void {
  const validate = validators.get(draft) ?? compileMetaSchema(draft)
  validators.set(draft, validate)
  if (validate(toPlain(schema))) return
  const [error] = validate.errors ?? []
  throw new InvalidSchemaError(
    `Invalid JSON Schema: ${location}${error?.instancePath} ${error?.message}`,
  )
}

function compileMetaSchema(draft: Draft): ValidateFunction {
  const ajv = createAjv(draft, { code: { optimize: false } })
  // The built-in keyword takes quadratic time for a long `enum`.
  ajv.removeKeyword('uniqueItems').addKeyword({
    keyword: 'uniqueItems',
    type: 'array',
    errors: false,
    error: { message: 'must not have duplicate items' },
    validate: (_schema: boolean, items: readonly unknown[]) => {
      // Distinct large numbers can round to the same value.
      const exact = items.filter((item) => typeof item !== 'number')
      return new Set(exact.map((item) => JSON.stringify(item))).size === exact.length
    },
  })
  if (draft === 6) ajv.addMetaSchema(draft06())
  return ajv.getSchema(DRAFTS[draft].uri) as ValidateFunction
}
