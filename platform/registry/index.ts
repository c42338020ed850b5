// Starts the schema registry.
export { urlOf } from './leader-election.ts'
export { parseRegistryConfig } from './registry-config.ts'
export { registryLog, type RegistryLog, type RegistryNode } from './registry-node.ts'
export { BasicAuth } from './rest/basic-auth.ts'
export type { Intercept } from './rest/rest-app.ts'
