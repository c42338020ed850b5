import type { ContainerProgram, ProgramCall } from '../../model/program.ts'
import { Flags } from '../flags.ts'
import { writeOutput } from '../files.ts'
import { defineProgram, ProgramExit, unsupported, type ProgramOutcome } from '../outcome.ts'
import { curlRequest, READ_ERROR, readInput } from './curl-request.ts'
import {
  addressOf,
  redirectOf,
  transfer,
  type NoResponse,
  type Request,
  type Response,
} from './transfer.ts'

const OPTIONS = `
  url= request|X= header|H= user|u= user-agent|A= oauth2-bearer= get|G head|I globoff|g
  data|d= data-ascii= data-binary= data-raw= data-urlencode= json= upload-file|T=
  silent|s show-error|S verbose|v fail|f fail-with-body fail-early include|i show-headers
  output|o= remote-name|O dump-header|D= write-out|w= location|L max-redirs= max-time|m=
  retry= retry-delay= retry-max-time= retry-connrefused retry-all-errors
  insecure|k cacert= cert|E= key= pass=`
/** These options cannot change the result of a direct connection to a local server. */
const NEUTRAL_OPTIONS = `
  connect-timeout= noproxy= ipv4|4 http1.1 basic compressed no-buffer|N no-keepalive disable|q
  no-progress-meter progress-bar|# tlsv1.2 tlsv1|1`

const EXIT_CODES = { refused: 7, timeout: 28, tls: 35, closed: 52, certificate: 60 }
const HTTP_ERROR = 22
const WRITE_ERROR = 23
const TOO_MANY_REDIRECTS = 47
const TRANSIENT_STATUSES = new Set([408, 429, 500, 502, 503, 504])
const MAX_BACKOFF_MS = 600_000
const ESCAPES: Readonly<Record<string, string>> = {
  '\\n': '\n',
  '\\r': '\r',
  '\\t': '\t',
  '%%': '%',
}

interface Attempt {
  readonly url: string
  /** One for each redirect, and the final one. */
  readonly responses: readonly Response[]
  readonly error: ProgramExit | null
}

export const curl: ContainerProgram = defineProgram(async (call, outcome) => {
  const flags = new Flags(call.args, {
    program: 'curl',
    options: OPTIONS + NEUTRAL_OPTIONS,
    usageExitCode: 2,
  })
  const urls = [...flags.values('url'), ...flags.positionals]
  if (urls.length === 0) throw flags.usageError('no URL specified')

  const outputs = flags.given.filter(({ name }) => name === 'output' || name === 'remote-name')
  let exitCode = 0
  for (const [index, url] of urls.entries()) {
    const output = outputs[index]
    const path =
      output?.name === 'remote-name' ? url.replace(/[?#].*/, '').replace(/.*\//, '') : output?.value

    // A later URL must not hide the failure of an earlier one.
    const earlier = outcome.failure
    exitCode = await new Download(call, flags, outcome).run(url, path ?? '-')
    outcome.failure = earlier ?? outcome.failure
    if (exitCode !== 0 && flags.has('fail-early')) break
  }
  return exitCode
})

/** The requests for one URL. */
class Download {
  readonly #call: ProgramCall
  readonly #flags: Flags
  readonly #outcome: ProgramOutcome
  readonly #startedMs = performance.now()

  constructor(call: ProgramCall, flags: Flags, outcome: ProgramOutcome) {
    this.#call = call
    this.#flags = flags
    this.#outcome = outcome
  }

  /** Returns the exit code. */
  async run(url: string, output: string): Promise<number> {
    const flags = this.#flags
    const maxRetries = flags.integer('retry') ?? 0
    let leftMs = flags.durationMs('retry-max-time') || Infinity

    for (let retries = 0; ; retries += 1) {
      const attempt = await this.#attempt(url)
      await this.#print(attempt, output)
      if (retries >= maxRetries || leftMs <= 0 || !this.#isRetriable(attempt)) {
        this.#writeOut(attempt)
        return attempt.error?.exitCode ?? 0
      }

      const delayMs =
        flags.durationMs('retry-delay') || Math.min(1000 * 2 ** retries, MAX_BACKOFF_MS)
      leftMs -= delayMs
      await this.#call.sleep(delayMs)
    }
  }

  async #attempt(given: string): Promise<Attempt> {
    const flags = this.#flags
    const maxRedirects = flags.integer('max-redirs') ?? 50
    const responses: Response[] = []
    let url = given

    try {
      let request: Request | null = curlRequest(this.#call, flags, given)
      while (request !== null) {
        if (maxRedirects >= 0 && responses.length > maxRedirects) {
          throw new ProgramExit(TOO_MANY_REDIRECTS, `more than ${maxRedirects} redirects`)
        }
        url = request.url.href
        const method = flags.value('request') ?? request.method
        const result = await transfer(this.#call, { ...request, method }, this.#outcome)
        if ('problem' in result) throw transferError(request.url, result)

        responses.push(result)
        if (result.status >= 400 && (flags.has('fail') || flags.has('fail-with-body'))) {
          throw new ProgramExit(HTTP_ERROR, `The requested URL returned error: ${result.status}`)
        }
        request = flags.has('location') ? redirectOf(request, result) : null
      }
      return { url, responses, error: null }
    } catch (error) {
      if (!(error instanceof ProgramExit)) throw error
      // The request was never sent, so nothing else would report a missing connector file.
      if (error.exitCode === READ_ERROR) this.#call.warn(`curl sent no request: ${error.message}`)
      return { url, responses, error }
    }
  }

  #isRetriable({ responses, error }: Attempt): boolean {
    if (TRANSIENT_STATUSES.has(responses.at(-1)?.status ?? 0)) return true
    if (error === null) return false
    if (error.exitCode === EXIT_CODES.timeout || this.#flags.has('retry-all-errors')) return true
    return error.exitCode === EXIT_CODES.refused && this.#flags.has('retry-connrefused')
  }

  async #print({ responses, error }: Attempt, output: string): Promise<void> {
    const call = this.#call
    const flags = this.#flags
    const lines = responses.flatMap(({ head }) => [...head, '']).map((line) => `${line}\r\n`)
    const heads = Buffer.from(lines.join(''), 'latin1')
    if (flags.has('verbose')) call.stderr(lines.map((line) => `< ${line}`).join(''))
    await writeOutput(call, flags.value('dump-header') ?? '/dev/null', heads, WRITE_ERROR)

    const parts: Buffer[] = []
    const last = responses.at(-1)
    const showsBody = error === null || (error.exitCode === HTTP_ERROR && !flags.has('fail'))
    if (['include', 'show-headers', 'head'].some((name) => flags.has(name))) parts.push(heads)
    if (last !== undefined && showsBody && !flags.has('head')) parts.push(last.body)
    if (parts.length > 0) await writeOutput(call, output, Buffer.concat(parts), WRITE_ERROR)

    if (error !== null && (flags.has('show-error') || !flags.has('silent'))) {
      call.stderr(`curl: (${error.exitCode}) ${error.message}\n`)
    }
  }

  #writeOut({ url, responses, error }: Attempt): void {
    const given = this.#flags.value('write-out') ?? ''
    const format = given.startsWith('@')
      ? readInput(this.#call, given.slice(1))
          .toString()
          .replaceAll(/[\r\n]/g, '')
      : given

    const last = responses.at(-1)
    const status = String(last?.status ?? '000')
    const variables = new Map<string, string | number>([
      ['http_code', status],
      ['response_code', status],
      ['content_type', last?.headers['content-type'] ?? ''],
      ['errormsg', error?.message ?? ''],
      ['exitcode', error?.exitCode ?? 0],
      ['num_redirects', Math.max(0, responses.length - 1)],
      ['size_download', last?.body.length ?? 0],
      ['time_total', ((performance.now() - this.#startedMs) / 1000).toFixed(6)],
      ['url_effective', url],
    ])

    let write: (text: string) => void = this.#call.stdout
    for (const [token, name] of format.matchAll(
      /%(?:header|output)?\{([^}]*)\}|%%|\\[nrt]|[^]/gu,
    )) {
      if (name === undefined) write(ESCAPES[token] ?? token)
      else if (name === 'stdout' || name === 'stderr') write = this.#call[name]
      else if (variables.has(name)) write(String(variables.get(name)))
      else throw unsupported(`curl --write-out ${token}`)
    }
  }
}

function transferError(url: URL, { problem, message }: NoResponse): ProgramExit {
  const { host, port } = addressOf(url)
  const prefix = problem === 'refused' ? `Failed to connect to ${host} port ${port}: ` : ''
  return new ProgramExit(
    EXIT_CODES[problem],
    problem === 'closed' ? 'Empty reply from server' : prefix + message,
  )
}
