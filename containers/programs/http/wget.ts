import type { ContainerProgram, ProgramCall } from '../../model/program.ts'
import { Flags, optionsOf } from '../flags.ts'
import { findFile, writeOutput } from '../files.ts'
import { defineProgram, ProgramExit, unsupported, type ProgramOutcome } from '../outcome.ts'
import {
  basicAuthorization,
  parseUrl,
  readTlsFiles,
  redirectOf,
  transfer,
  withHeaders,
  type Request,
  type Response,
} from './transfer.ts'

const BUSYBOX_OPTIONS = `
  quiet|q no-verbose server-response|S spider output-document|O= output-file|o= directory-prefix|P=
  header= user-agent|U= post-data= post-file= timeout|T= tries|t= no-check-certificate proxy|Y=`
const GNU_OPTIONS = `
  verbose|v method= body-data= body-file= content-on-error user= password= http-user= http-password=
  auth-no-challenge retry-connrefused waitretry= connect-timeout= read-timeout= no-proxy inet4-only|4
  ca-certificate= certificate= private-key=`
/** The images that are known to be based on BusyBox. A script can still install GNU's wget there. */
const BUSYBOX_IMAGE = /busybox|alpine|curlimages\/|apache\/kafka|edenhill\//

const GNU_EXIT_CODES = { file: 3, network: 4, certificate: 5, authentication: 6, server: 8 }
const MAX_REDIRECTS = 20

export const wget: ContainerProgram = defineProgram(async (call, outcome) => {
  const args = call.args.map((word) => (word === '-nv' ? '--no-verbose' : word))
  const flags = new Flags(args, { program: 'wget', options: BUSYBOX_OPTIONS + GNU_OPTIONS })
  const [url, other] = flags.positionals
  if (url === undefined) throw flags.usageError('missing URL')
  if (other !== undefined) throw unsupported('wget with several URLs')

  const download = new Download(call, flags, outcome)
  try {
    await download.run(url)
    return 0
  } finally {
    const log = Buffer.from(download.log.map((line) => `${line}\n`).join(''))
    await writeOutput(call, flags.value('output-file') ?? '/dev/stderr', log, 1)
  }
})

class Download {
  readonly log: string[] = []
  readonly #call: ProgramCall
  readonly #flags: Flags
  readonly #outcome: ProgramOutcome
  readonly #isBusybox: boolean

  constructor(call: ProgramCall, flags: Flags, outcome: ProgramOutcome) {
    this.#call = call
    this.#flags = flags
    this.#outcome = outcome

    const gnuOptions = optionsOf(GNU_OPTIONS)
    this.#isBusybox =
      BUSYBOX_IMAGE.test(call.image ?? '') && !flags.given.some(({ name }) => name in gnuOptions)
  }

  async run(url: string): Promise<void> {
    const flags = this.#flags
    const request = this.#request(url)
    const { status, reason, body } = await this.#follow(request, MAX_REDIRECTS)

    if (!flags.has('spider') && (status < 300 || flags.has('content-on-error'))) {
      const name = request.url.pathname.replace(/.*\//, '') || 'index.html'
      const path =
        flags.value('output-document') ?? `${flags.value('directory-prefix') ?? '.'}/${name}`
      await writeOutput(this.#call, path, body, 1)
    }

    if (status < 300) return
    const message = this.#isBusybox
      ? `server returned error: HTTP/1.1 ${status} ${reason}`
      : `ERROR ${status}: ${reason}.`
    throw this.#failure(status === 401 ? 'authentication' : 'server', message)
  }

  #request(text: string): Request {
    const call = this.#call
    const flags = this.#flags
    const url = parseUrl(text)
    if (url === null) throw flags.usageError('invalid URL')

    const body = this.#body()
    const user = flags.value('user', 'http-user')
    const defaults = {
      'user-agent': flags.value('user-agent') ?? 'Wget',
      accept: '*/*',
      ...basicAuthorization(
        url,
        user && `${user}:${flags.value('password', 'http-password') ?? ''}`,
      ),
      ...(body && { 'content-type': 'application/x-www-form-urlencoded' }),
    }
    const files = readTlsFiles(call, {
      ca: flags.value('ca-certificate'),
      cert: flags.value('certificate'),
      key: flags.value('private-key'),
    })
    const readMethod = flags.has('spider') && !this.#isBusybox ? 'HEAD' : 'GET'

    return {
      url,
      method: flags.value('method')?.toUpperCase() ?? (body ? 'POST' : readMethod),
      headers: withHeaders(defaults, flags.values('header')),
      body,
      tls: { ...files, rejectUnauthorized: !flags.has('no-check-certificate') },
      timeoutMs: flags.durationMs('read-timeout') ?? flags.durationMs('timeout'),
      isProbe: flags.has('spider') || flags.value('output-document') === '/dev/null',
    }
  }

  #body(): Buffer | undefined {
    const text = this.#flags.value('post-data', 'body-data')
    if (text !== undefined) return Buffer.from(text)

    const path = this.#flags.value('post-file', 'body-file')
    const content = path === undefined ? undefined : findFile(this.#call, path)
    if (content !== null) return content
    this.#call.warn(`wget sent no request: cannot read ${path}`)
    throw this.#failure('file', `cannot read ${path}`)
  }

  async #follow(request: Request, redirectsLeft: number): Promise<Response> {
    const flags = this.#flags
    const response = await this.#send(request)
    if (flags.has('server-response')) this.log.push(...response.head.map((line) => `  ${line}`))
    else if (!flags.has('quiet') && !this.#isBusybox)
      this.log.push(`${response.status} ${response.reason}`)

    const next = redirectOf(request, response)
    if (next === null || redirectsLeft === 0) return response

    // BusyBox repeats a POST after every kind of redirect.
    return this.#follow(this.#isBusybox ? { ...request, url: next.url } : next, redirectsLeft - 1)
  }

  async #send(request: Request): Promise<Response> {
    const flags = this.#flags
    const maxTries =
      flags.value('tries') === 'inf' ? Infinity : (flags.integer('tries') ?? 20) || Infinity

    for (let tries = 1; ; tries += 1) {
      const result = await transfer(this.#call, request, this.#outcome)
      if (!('problem' in result)) return result

      const { problem, message } = result
      const isRetriable =
        problem === 'refused'
          ? flags.has('retry-connrefused')
          : problem === 'timeout' || problem === 'closed'
      if (!isRetriable || this.#isBusybox || tries >= maxTries) {
        throw this.#failure(problem === 'certificate' ? problem : 'network', message)
      }
      await this.#call.sleep(Math.min(tries * 1000, flags.durationMs('waitretry') ?? 10_000))
    }
  }

  /** BusyBox has one exit code, and prints errors even with `-q`. */
  #failure(kind: keyof typeof GNU_EXIT_CODES, message: string): ProgramExit {
    if (this.#isBusybox || !this.#flags.has('quiet')) this.log.push(`wget: ${message}`)
    return new ProgramExit(this.#isBusybox ? 1 : GNU_EXIT_CODES[kind])
  }
}
