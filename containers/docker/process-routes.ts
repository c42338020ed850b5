// The routes that run a process in a container, or read the output of its command.
import { randomBytes } from 'node:crypto'
import type { Readable } from 'node:stream'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import * as v from 'valibot'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import { within } from '../../src/real/until.ts'
import type { ContainerLogEntry } from '../engine/container-log.ts'
import { commandLineOf } from '../model/container-spec.ts'
import { CANNOT_RUN } from '../model/docker-conventions.ts'
import type { Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { exec } from '../engine/exec.ts'
import { reads } from './parameters.ts'
import {
  bodyOf,
  FLAG,
  flag,
  parameter,
  TEXT,
  TEXTS,
  timeOf,
  upgrades,
  variablesOf,
} from './requests.ts'
import { OutputStream } from './streams.ts'

const MAX_EXECS = 10_000
const MAX_INPUT_BYTES = 32 * 2 ** 20
/** Of Kafka's tools, only these read their input. The others need not wait for its end. */
const IGNORES_INPUT = /(^|\/)kafka-(?!.*producer|acls|run-class)[\w.-]+$/
const INTERACTIVE = /^(\S*\/)?(\w*sh|kafka-\S*producer\S*( .*)?)$/
const NO_INPUT = "A container's command has no standard input; use exec to send input"

const EXEC_REQUEST = v.object({
  Cmd: v.pipe(v.array(v.string()), v.minLength(1)),
  Env: TEXTS,
  WorkingDir: TEXT,
  AttachStdin: FLAG,
  AttachStdout: FLAG,
  AttachStderr: FLAG,
  Tty: FLAG,
})
const START_REQUEST = v.object({ Detach: FLAG, Tty: FLAG })

interface Exec {
  readonly container: Container
  readonly request: v.InferOutput<typeof EXEC_REQUEST>
  isStarted: boolean
  exitCode: number | null
}

export function addProcessRoutes(app: FastifyInstance, engine: Engine): void {
  const execs = new Map<string, Exec>()
  const find = (request: FastifyRequest): Container => engine.find(parameter(request, 'id'))
  const findExec = (request: FastifyRequest): Exec => {
    const found = execs.get(parameter(request, 'id'))
    if (found !== undefined) return found
    throw new KafketteError('NOT_FOUND', `No such exec instance: ${parameter(request, 'id')}`)
  }

  app.post('/containers/:id/exec', reads([], EXEC_REQUEST), (request, reply) => {
    const container = find(request)
    const id = randomBytes(32).toString('hex')
    container.expectStatus('running')

    execs.set(id, {
      container,
      request: bodyOf(request, EXEC_REQUEST),
      isStarted: false,
      exitCode: null,
    })
    const [oldest = ''] = execs.keys()
    if (execs.size > MAX_EXECS) execs.delete(oldest)
    return reply.code(201).send({ Id: id })
  })

  app.post('/exec/:id/start', reads([], START_REQUEST), async (request, reply) => {
    const found = findExec(request)
    const { Detach: isDetached, Tty: hasTerminal } = bodyOf(request, START_REQUEST)
    found.container.expectStatus('running')
    if (found.isStarted)
      throw new KafketteError('CONTAINER_STATE', 'The exec has already been started')

    found.isStarted = true
    engine.logWait.noteExec()
    if (isDetached) void reply.send()
    await runExec(engine, found, isDetached ? null : new OutputStream(reply, hasTerminal))
  })

  app.get('/exec/:id/json', (request) => {
    const { container, request: given, isStarted, exitCode } = findExec(request)
    const [entrypoint, ...args] = given.Cmd
    return {
      ID: parameter(request, 'id'),
      ContainerID: container.id,
      Running: isStarted && exitCode === null,
      ...(exitCode !== null && { ExitCode: exitCode }),
      ProcessConfig: { entrypoint, arguments: args, tty: given.Tty },
      Pid: 0,
    }
  })

  // No program here reads the size of its terminal.
  app.post('/exec/:id/resize', (request, reply) => findExec(request) && reply.send())
  app.post('/containers/:id/resize', (request, reply) => find(request) && reply.send())

  const logOptions = reads(['follow', 'stdout', 'stderr', 'since', 'until', 'timestamps', 'tail'])
  app.get('/containers/:id/logs', logOptions, async (request, reply) => {
    const container = find(request)
    engine.logWait.noteRead(container, flag(request, 'follow'))
    await sendLog(container, reply, true, flag(request, 'follow') && container.isRunning)
  })

  const attachOptions = reads(['logs', 'stream', 'stdin', 'stdout', 'stderr'])
  app.post('/containers/:id/attach', attachOptions, async (request, reply) => {
    const container = find(request)
    if (flag(request, 'stdin')) rejectInput(engine, container, request)
    await sendLog(container, reply, flag(request, 'logs'), flag(request, 'stream'))
  })
}

/** `docker compose run` always attaches the input, so only input that arrives is an error. */
function rejectInput(engine: Engine, container: Container, request: FastifyRequest): void {
  const { spec, options, log } = container
  if (INTERACTIVE.test(commandLineOf(spec.startup).join(' ')))
    throw new KafketteError('UNSUPPORTED', NO_INPUT)
  if (options.hasTerminal === true) return

  upgrades.get(request.raw)?.socket.once('data', () => {
    log.write('stderr', `kafkette: ${NO_INPUT}\n`)
    engine.reject(spec.image ?? spec.name, NO_INPUT)
  })
}

/** The exit code is set before the stream ends, because clients ask for it next. */
async function runExec(engine: Engine, run: Exec, stream: OutputStream | null): Promise<void> {
  const { Cmd: words, Env, WorkingDir, AttachStdin, AttachStdout, AttachStderr, Tty } = run.request
  const input = AttachStdin && !IGNORES_INPUT.test(words[0] ?? '') ? (stream?.input ?? null) : null

  try {
    if (input !== null && Tty && INTERACTIVE.test(words.join(' ')))
      throw new ConfigError('an exec cannot be interactive; leave out -t, and pipe its input')

    run.exitCode = await exec(run.container, engine, {
      words,
      env: variablesOf(Env),
      cwd: WorkingDir,
      stdin: input === null || Tty ? undefined : await readInput(input),
      signal: stream?.signal,
      write: ({ stdout = '', stderr = '' }) => {
        if (AttachStdout) stream?.write('stdout', stdout)
        if (AttachStderr) stream?.write('stderr', stderr)
      },
    })
  } catch (error) {
    stream?.write('stderr', `kafkette: ${messageOf(error)}\n`)
    run.exitCode = CANNOT_RUN
  }
  stream?.end()
}

/** The shell needs the whole input before it starts. */
async function readInput(input: Readable): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of input.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > MAX_INPUT_BYTES) throw new ConfigError('the input of an exec is limited to 32 MiB')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

async function sendLog(
  { log, options, nextExit }: Container,
  reply: FastifyReply,
  sendsPast: boolean,
  follows: boolean,
): Promise<void> {
  const { request } = reply
  const sinceMs = timeOf(parameter(request, 'since')) ?? 0
  const untilMs = timeOf(parameter(request, 'until')) ?? Infinity
  const tail = /^\d+$/.test(parameter(request, 'tail'))
    ? Number(parameter(request, 'tail'))
    : Infinity
  const isWanted = { stdout: flag(request, 'stdout'), stderr: flag(request, 'stderr') }
  const hasTimestamps = flag(request, 'timestamps')
  const stream = new OutputStream(reply, options.hasTerminal === true)

  const send = ({ stream: name, data, timeMs }: ContainerLogEntry): void => {
    if (!isWanted[name] || timeMs < sinceMs || timeMs > untilMs) return

    // Docker's timestamps have a fixed width, in nanoseconds.
    const time = hasTimestamps ? new Date(timeMs).toISOString().replace('Z', '000000Z ') : ''
    stream.write(name, Buffer.concat([Buffer.from(time), data]))
  }
  if (sendsPast) log.entries.slice(Math.max(0, log.entries.length - tail)).forEach(send)

  if (follows) {
    const unsubscribe = log.follow(send)
    const limits = { timeoutMs: untilMs - Date.now(), signal: stream.signal }
    await within(limits, nextExit).catch(() => undefined)
    unsubscribe()
  }
  stream.end()
}
