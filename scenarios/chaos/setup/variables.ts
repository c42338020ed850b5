import { readFileSync } from 'node:fs'
import { parseEnv } from 'node:util'
import { attempt } from '../../../src/base/attempt.ts'

export type Variables = Readonly<Record<string, string | undefined>>

/** The environment on top of the file `.env`, as a service with dotenv sees it. */
export function readVariables(): Variables {
  const file = parseEnv(attempt(() => readFileSync('.env', 'utf8')) ?? '')
  // Only the service knows whether it expands a reference to another variable.
  const literal = Object.entries(file).filter(([, value]) => value?.includes('${') === false)
  return { ...Object.fromEntries(literal), ...process.env }
}
