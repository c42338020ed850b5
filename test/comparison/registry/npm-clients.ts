// Installs the JavaScript clients. They are too large to be dependencies of the project.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { installNpmPackages, npmPrefix } from '../../../fixture/launch/npm-packages.ts'

const MANIFESTS = join(import.meta.dirname, 'npm-clients')

export function installNpmClients(): Promise<string> {
  return installNpmPackages(MANIFESTS)
}

/** Loads an installed package. The caller declares the part of its API that it uses. */
export function loadClient<Module>(name: string): Module {
  // Confluent's client loads cloud SDKs, which must not look for a metadata server.
  Object.assign(process.env, {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'dummy-user',
    AWS_SECRET_ACCESS_KEY: 'dummy-secret',
    METADATA_SERVER_DETECTION: 'none',
  })
  return createRequire(join(npmPrefix(MANIFESTS), 'package.json'))(name) as Module
}

/** The options that make avsc use a `bigint` for each `long` without a logical type. */
export function exactLongs(): object {
  const avsc = loadClient<{ types: { LongType: { __with(methods: object): object } } }>('avsc')
  const long = avsc.types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (value: unknown) => typeof value === 'bigint',
    compare: (a: bigint, b: bigint) => Number(a - b),
  })
  return { typeHook: (schema: unknown) => (schema === 'long' ? long : undefined) }
}
