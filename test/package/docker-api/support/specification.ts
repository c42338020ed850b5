// Validates responses against Docker's Swagger 2.0 document of the Engine API.
import { readFileSync } from 'node:fs'
import Ajv from 'ajv-draft-04'
import { parse } from 'yaml'

export interface EngineResponse {
  readonly status: number
  readonly contentType: string
  readonly body: string
}

interface Operation {
  readonly responses: Readonly<Record<string, { readonly schema?: object }>>
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly definitions: object
}

export class EngineSpecification {
  readonly #operations = new Map<string, Operation>()
  readonly #ajv = new Ajv.default({
    strict: false,
    allErrors: true,
    validateFormats: false,
    validateSchema: false,
  })

  constructor(path: string) {
    const document = parse(readFileSync(path, 'utf8'), toJsonSchema) as Document
    this.#ajv.addSchema({ definitions: document.definitions }, 'document')

    for (const [path, item] of Object.entries(document.paths)) {
      for (const [method, operation] of Object.entries(item)) {
        this.#operations.set(`${method.toUpperCase()} ${withoutNames(path)}`, operation)
      }
    }
  }

  /** `route` has the form `GET /containers/{}/json`. */
  has(route: string): boolean {
    return this.#operations.has(route)
  }

  violations(route: string, { status, contentType, body }: EngineResponse): string[] {
    const specified = this.#operations.get(route)?.responses[status]
    if (specified === undefined) return [`${route}: status ${status} is not specified`]

    // Logs, archives and the responses to HEAD have no JSON body.
    const { schema } = specified
    if (schema === undefined || route.startsWith('HEAD ') || isString(schema)) return []
    if (!contentType.startsWith('application/json')) {
      return [`${route}: expected JSON, found "${contentType}"`]
    }

    const validate = this.#ajv.compile(schema)
    validate(JSON.parse(body))
    return (validate.errors ?? []).map(
      ({ instancePath, message }) => `${route}: ${status} ${instancePath} ${message}`,
    )
  }
}

/** Replaces each parameter, such as `{id}` or `:id`, with `{}`. */
export function withoutNames(path: string): string {
  return path.replaceAll(/\{[^}]*\}|:\w+/g, '{}')
}

function isString(schema: object): boolean {
  return 'type' in schema && schema.type === 'string'
}

/** Swagger 2.0 has no null type, and marks such a value with an extension instead. */
function toJsonSchema(name: unknown, value: unknown): unknown {
  if (name === '$ref') return `document${String(value)}`
  if (name === 'example' || name === 'examples') return undefined

  const isNullable =
    typeof value === 'object' && value !== null && Reflect.get(value, 'x-nullable') === true
  return isNullable ? { anyOf: [{ type: 'null' }, value] } : value
}
