import { randomBytes } from 'node:crypto'
import {
  findScramMechanism,
  MIN_SCRAM_ITERATIONS,
  saltedPasswordOf,
  SCRAM_MECHANISMS,
  type ScramMechanism,
} from '../../src/base/scram.ts'
import type { Admin, ScramUpsertion } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { executionMessage, withCallName, ToolError } from '../tool-errors.ts'
import { HIDDEN } from '../../src/base/redaction.ts'

const SALT_BYTES = 20

export function isScram(name: string): boolean {
  return findScramMechanism(name) !== undefined
}

/** Derives the salted password (RFC 5802) from `[iterations=8192,]password=secret`. */
export function scramUpsertion(name: string, text: string): ScramUpsertion {
  const mechanism = mechanismOf(name)
  const [match, iterationsText, password = ''] =
    /^(?:iterations=(-?[0-9]*),)?password=(.*)$/.exec(text) ?? []
  if (match === undefined) {
    throw new ToolError(
      `Invalid credential property ${name.replaceAll('-', '_')}=${HIDDEN}; expected [iterations=N,]password=PASSWORD`,
    )
  }
  const isDefault = iterationsText === undefined || iterationsText === '-1'
  const iterations = isDefault ? MIN_SCRAM_ITERATIONS : Number(iterationsText)
  if (iterations < MIN_SCRAM_ITERATIONS) {
    throw new ToolError(
      `Iterations ${iterations} is less than the minimum ${MIN_SCRAM_ITERATIONS} required for ${name}`,
    )
  }
  const salt = randomBytes(SALT_BYTES)
  const saltedPassword = saltedPasswordOf(mechanism, password, salt, iterations)
  return { mechanism: mechanism.code, iterations, salt, saltedPassword }
}

export async function alterScram(
  admin: Admin,
  user: string,
  added: ReadonlyMap<string, string>,
  deleted: readonly string[],
): Promise<void> {
  const upsertions = [...added].map(([name, text]) => scramUpsertion(name, text))
  const deletions = deleted.map((name) => mechanismOf(name).code)
  await withCallName(
    'alterUserScramCredentials',
    admin.quotas.alterScram(user, upsertions, deletions),
  )
}

/** An empty list means all users. */
export async function describeScram(
  admin: Admin,
  users: readonly string[],
  io: ToolIo,
): Promise<void> {
  const described = await withCallName(
    'describeUserScramCredentials',
    admin.quotas.describeScram(users),
  )
  for (const { user, error, credentials } of described) {
    if (error !== null) {
      io.out(
        `Error retrieving SCRAM credential configs for user-principal '${user}': ${executionMessage(error)}`,
      )
      continue
    }
    const texts = credentials.map(
      ({ mechanism, iterations }) => `${mechanismName(mechanism)}=iterations=${iterations}`,
    )
    io.out(`SCRAM credential configs for user-principal '${user}' are ${texts.join(', ')}`)
  }
}

function mechanismOf(name: string): ScramMechanism {
  const found = findScramMechanism(name)
  if (found === undefined) throw new ToolError(`Invalid SCRAM mechanism ${name}`)
  return found
}

function mechanismName(code: number): string {
  return SCRAM_MECHANISMS.find((mechanism) => mechanism.code === code)?.name ?? 'UNKNOWN'
}
