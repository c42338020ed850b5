// Tells a slow request from a blocked one. Virtual time waits for a slow request, but must continue
// for a blocked one, because only another simulated connection can unblock it.
import type { Address } from '../../../../src/ports/network.ts'
import { REAL_TIME_ADVICE } from './messages.ts'
import { decodeProbe, encodeProbe, PostgresResponses } from './postgres.ts'
import { encodeCommand, RedisResponses } from './redis.ts'
import { ServerSession } from './server-session.ts'
import { NotSimulatedError } from '../../../../src/base/not-simulated-error.ts'

/** `unknown` means that another connection may hold a lock, and that the server cannot be asked. */
export type RequestProgress = 'running' | 'blocked' | 'unknown'

export function lockHolders(sessions: readonly ServerSession[]): ServerSession[] {
  return sessions.filter((session) => session.isIdle && session.reader?.mayHoldLocks)
}

export async function checkLocks(
  waiter: ServerSession,
  sessions: readonly ServerSession[],
): Promise<RequestProgress> {
  const fallback = lockHolders(sessions).length > 0 ? 'unknown' : 'running'
  // We have no credentials, so we borrow an idle connection, which is often the lock holder's.
  const idle = sessions.find(
    ({ isIdle, reader }) => isIdle && reader instanceof PostgresResponses && reader.canProbe,
  )
  if (idle === undefined) return fallback

  // A chain of waiters that ends at no idle connection is a deadlock, or waits for another client.
  const chain = new Set([waiter])
  for (const session of chain) {
    const sql = `SELECT pg_backend_pid() || pg_blocking_pids(${processIdOf(session)})`
    const row = decodeProbe(await idle.probe(encodeProbe(sql)))
    if (idle.isClosed) return fallback
    if (row === null)
      throw new NotSimulatedError(
        `the server rejected pg_blocking_pids(); allow it or ${REAL_TIME_ADVICE}`,
      )

    const [own, ...blockerIds] = row.slice(1, -1).split(',').map(Number)
    // A connection pooler gives its clients process IDs of its own.
    if (own !== processIdOf(idle)) return fallback

    const blockers = sessions.filter((other) => blockerIds.includes(processIdOf(other)))
    if (blockers.some(({ isIdle }) => isIdle)) return 'blocked'
    for (const blocker of blockers) chain.add(blocker)
  }
  return 'running'
}

function processIdOf({ reader }: ServerSession): number {
  return reader instanceof PostgresResponses ? reader.processId : 0
}

/** A second connection, which observes and times out the blocking commands of a Redis client. */
export class RedisMonitor {
  readonly session = new ServerSession()
  #clientId = ''

  async open(address: Address, client: ServerSession, login: Buffer | null): Promise<void> {
    this.#clientId = (await clientCommand(client, 'ID')).slice(1).trim()

    await this.session.open(address)
    this.session.decodeWith(new RedisResponses())
    if (login !== null) await this.session.probe(login)
  }

  async check(): Promise<RequestProgress> {
    const description = await clientCommand(this.session, 'LIST', 'ID', this.#clientId)
    return / flags=\w*b/.test(description) ? 'blocked' : 'running'
  }

  async timeOut(): Promise<void> {
    await clientCommand(this.session, 'UNBLOCK', this.#clientId)
  }
}

async function clientCommand(session: ServerSession, ...args: readonly string[]): Promise<string> {
  const response = String(await session.probe(encodeCommand('CLIENT', ...args)))
  if (!response.startsWith('-')) return response
  throw new NotSimulatedError(
    `a blocking command needs CLIENT ${args[0]}, which the server rejected (${response.slice(1).trim()}); allow it or ${REAL_TIME_ADVICE}`,
  )
}
