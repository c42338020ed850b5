// The entry point of the thread that runs snowflake-sdk for one task. See `Session`.
import { parentPort, workerData } from 'node:worker_threads'
import { isError, messageOf } from '../../src/base/errors.ts'
import { isSocketFailure } from '../common/driver-errors.ts'
import { loadDriver } from '../common/drivers.ts'
import type { SnowflakeConnection, Driver } from './driver-types.ts'
import type { Bind, Login, ThreadRequest, ThreadResponse, SnowflakeRow } from './session.ts'

const NETWORK_ERROR = '401001'
const HTTP_ERROR = '401002'
/** A lock or statement timeout, an expired or lost session, or a response that is not JSON. */
const TRANSIENT_CODES = new Set(
  '000625 000630 390104 390111 390112 390114 401003 401004 407002'.split(' '),
)

const { default: driver } = await loadDriver<{ default: Driver }>(
  'The Snowflake connector',
  'snowflake-sdk',
)
// By default, the driver logs to the console and to snowflake.log in the working directory.
driver.configure({ logLevel: 'OFF' })

let connection: SnowflakeConnection | null = null
let hasLoggedIn = false

parentPort?.on('message', (request: ThreadRequest) => {
  const respond = (response: ThreadResponse): void => parentPort?.postMessage(response)
  const work = request.kind === 'execute' ? execute(request.sqlText, request.binds) : logOut()
  work.then(
    (rows) => respond({ id: request.id, rows }),
    (error: unknown) => respond({ id: request.id, failure: describe(error) }),
  )
})

async function execute(sqlText: string, binds: readonly Bind[]): Promise<readonly SnowflakeRow[]> {
  const current = (connection ??= await logIn())
  return await new Promise((resolve, reject) => {
    current.execute({
      sqlText,
      binds,
      rowMode: 'array',
      complete: (error, _statement, rows = []) => (error ? reject(error) : resolve(rows)),
    })
  })
}

function logIn(): Promise<SnowflakeConnection> {
  // The task retries a failed login itself, and logs each attempt.
  const options = { ...(workerData as Login), sfRetryMaxLoginRetries: 0 }
  return new Promise((resolve, reject) => {
    driver
      .createConnection({ ...options, authenticator: 'SNOWFLAKE_JWT' })
      .connect((error, connected) => {
        if (error) return reject(error)
        hasLoggedIn = true
        resolve(connected)
      })
  })
}

/** Ending the session rolls back its transaction. A failure leaves that to Snowflake. */
async function logOut(): Promise<readonly SnowflakeRow[]> {
  const ended = connection
  connection = null
  if (ended !== null) await new Promise((resolve) => ended.destroy(resolve))
  return []
}

function describe(error: unknown): NonNullable<ThreadResponse['failure']> {
  const {
    code = '',
    cause,
    response,
  } = error as {
    code?: string | number
    cause?: unknown
    response?: { statusCode: number }
  }
  const text = String(code)
  const status = text === HTTP_ERROR ? (response?.statusCode ?? 0) : 0
  // Before the first login, an unknown host or an untrusted certificate is a configuration error.
  const isUnreachable = text === NETWORK_ERROR && (hasLoggedIn || isSocketFailure(cause))
  const isBusy = status >= 500 || status === 408 || status === 429
  const detail = isError(cause) && cause.message !== messageOf(error) ? ` ${cause.message}` : ''
  return {
    code: text,
    message: `${messageOf(error)}${detail}${status === 0 ? '' : ` (HTTP ${status})`}`,
    isTransient: isUnreachable || isBusy || TRANSIENT_CODES.has(text),
  }
}
