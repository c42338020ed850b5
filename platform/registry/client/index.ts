// The REST client of the schema registry.
export {
  isTransientError,
  RegistryClient,
  subjectPath,
  type RegistryClientOptions,
} from './registry-client.ts'
export { RegistryError, type RegisteredSchema, type SchemaDefinition } from './registry-types.ts'
export { selectSchema, type SchemaSelector, type SelectedSchema } from './schema-selection.ts'
