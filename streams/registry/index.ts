// The public API of `kafkette/streams/registry`.
export { registrySerde } from './registry-serde.ts'
export type { RegistrySerdeOptions } from './registry-serde-options.ts'
