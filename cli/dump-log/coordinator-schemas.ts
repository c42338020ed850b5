import type { MessageSchema } from '../../src/wire/schema.ts'

export type AnySchema = MessageSchema<object>

/** Key and value schemas by record type. */
export interface CoordinatorSchemas {
  readonly keys: ReadonlyMap<number, AnySchema>
  readonly values: ReadonlyMap<number, AnySchema>
}

/** Indexes a module of generated schemas, which has a key and a value for each record type. */
export function coordinatorSchemas(module: object): CoordinatorSchemas {
  const schemas = Object.values(module) as readonly AnySchema[]
  const byType = (ending: string): ReadonlyMap<number, AnySchema> =>
    new Map(schemas.filter(({ name }) => name.endsWith(ending)).map((each) => [each.apiKey, each]))
  return { keys: byType('Key'), values: byType('Value') }
}
