/**
 * Streams serdes that use a schema registry.
 *
 * @module kafkette/streams/registry
 */
export { registrySerde } from './registry-serde.ts'
export type { RegistrySerdeOptions } from './registry-serde-options.ts'
