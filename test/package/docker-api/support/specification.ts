// Docker's Swagger 2.0 document of the Engine API: lists its parameters, and validates responses.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import Ajv from 'ajv-draft-04'
import { parse } from 'yaml'
import { API_VERSION } from '../../../../containers/docker/system-routes.ts'

export interface EngineResponse {
  readonly status: number
  readonly contentType: string
  readonly body: string
}

/** A request in which one parameter is set. */
export interface Input {
  readonly query?: string
  readonly body?: object
}

interface Schema {
  readonly $ref?: string
  readonly type?: string
  readonly allOf?: readonly Schema[]
  readonly anyOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema
  readonly items?: Schema
}

interface Parameter {
  readonly name: string
  readonly in: 'path' | 'query' | 'header' | 'body'
  readonly description?: string
  readonly schema?: Schema
}

interface Operation {
  readonly parameters?: readonly Parameter[]
  readonly responses: Readonly<Record<string, { readonly schema?: object }>>
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly definitions: Readonly<Record<string, Schema>>
}

/** The document ships in a module that the Go suite uses. */
export async function loadSpecification(): Promise<EngineSpecification> {
  const words = ['mod', 'download', '-json', 'github.com/moby/moby/api']
  const { stdout } = await promisify(execFile)('go', words, {
    cwd: join(import.meta.dirname, '../suites/go'),
  })

  const { Dir: directory } = JSON.parse(stdout) as { Dir: string }
  return new EngineSpecification(join(directory, `docs/v${API_VERSION}.yaml`))
}

export class EngineSpecification {
  readonly #operations = new Map<string, Operation>()
  readonly #definitions: Document['definitions']
  readonly #ajv = new Ajv.default({
    strict: false,
    allErrors: true,
    validateFormats: false,
    validateSchema: false,
  })

  constructor(path: string) {
    const document = parse(readFileSync(path, 'utf8'), toJsonSchema) as Document
    this.#definitions = document.definitions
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

  headersOf(route: string): string[] {
    return this.#parametersOf(route, 'header').map(({ name }) => name)
  }

  /** One input for each query parameter, each filter, and each field of the body at any depth. */
  inputsOf(route: string): Input[] {
    const queries = this.#parametersOf(route, 'query').flatMap(({ name, description = '' }) => {
      if (name !== 'filters') return `${name}=1`

      const filters = description.match(/(?<=^- `)[a-z-]+|(?<=`)label!/gm) ?? []
      return filters.map((filter) => `filters=${encodeURIComponent(`{"${filter}":["1"]}`)}`)
    })
    const bodies = this.#parametersOf(route, 'body').flatMap(({ schema = {} }) =>
      this.#valuesOf(schema),
    )

    return [
      ...queries.map((query) => ({ query })),
      ...bodies.flatMap((body) => (typeof body === 'object' ? { body } : [])),
    ]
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

  #parametersOf(route: string, place: Parameter['in']): Parameter[] {
    return (this.#operations.get(route)?.parameters ?? []).filter((each) => each.in === place)
  }

  /** For each leaf of the schema, a value in which only that leaf is set. */
  #valuesOf(schema: Schema): (object | string | number | boolean)[] {
    const { $ref, type, properties, additionalProperties, items } = schema
    const parts = schema.allOf ?? schema.anyOf?.slice(1)
    if ($ref !== undefined) return this.#valuesOf(this.#definitions[$ref.split('/').at(-1)!]!)
    if (parts !== undefined) return parts.flatMap((part) => this.#valuesOf(part))
    if (items !== undefined) return this.#valuesOf(items).map((value) => [value])

    const fields = properties ?? (additionalProperties && { key: additionalProperties })
    if (fields === undefined) return [type === 'boolean' || (type === 'integer' ? 1 : 'set')]
    return Object.entries(fields).flatMap(([name, field]) =>
      this.#valuesOf(field).map((value) => ({ [name]: value })),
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
