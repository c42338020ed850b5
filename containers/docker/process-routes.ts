// The routes that run a process in a container, or read the output of its command.
import { randomBytes } from 'node:crypto'
import type { Readable } from 'node:stream'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import * as v from 'valibot'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import { within } from '../../src/real/until.ts'
import type { ContainerLogEntry } from '../engine/container-log.ts'
import { CANNOT_RUN } from '../model/docker-conventions.ts'
import type { Container } from '../engine/container.ts'
import type { Engine } from '../engine/engine.ts'
import { exec } from '../engine/exec.ts'
import { bodyOf, FLAG, flag, parameter, TEXT, TEXTS, variablesOf } from './requests.ts'
import { OutputStream } from './streams.ts'

const MAX_EXECS = 10_000
const MAX_INPUT_BYTES = 32 * 2 ** 20
/** Of Kafka's tools, only these read their input. The others need not wait for its end. */
const IGNORES_INPUT = /(^|\/)kafka-(?!.*producer|acls|run-class)[\w.-]+$/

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

  app.post('/containers/:id/exec', (request, reply) => {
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

  app.post('/exec/:id/start', async (request, reply) => {
    const found = findExec(request)
    const { Detach: isDetached, Tty: hasTerminal } = bodyOf(request, START_REQUEST)
    found.container.expectStatus('running')
    if (found.isStarted)
      throw new KafketteError('CONTAINER_STATE', 'The exec has already been started')

    found.isStarted = true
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

  app.get('/containers/:id/logs', async (request, reply) => {
    const container = find(request)
    await sendLog(container, reply, true, flag(request, 'follow') && container.isRunning)
  })
  app.post('/containers/:id/attach', async (request, reply) => {
    if (flag(request, 'stdin')) {
      throw new KafketteError(
        'UNSUPPORTED',
        "A container's command has no standard input; use exec to send input",
      )
    }
    await sendLog(find(request), reply, flag(request, 'logs'), flag(request, 'stream'))
  })
}

/** The exit code is set before the stream ends, because clients ask for it next. */
async function runExec(engine: Engine, run: Exec, stream: OutputStream | null): Promise<void> {
  const { Cmd: words, Env, WorkingDir, AttachStdin, AttachStdout, AttachStderr, Tty } = run.request
  const input = AttachStdin && !IGNORES_INPUT.test(words[0] ?? '') ? (stream?.input ?? null) : null

  try {
    if (
      input !== null &&
      Tty &&
      /^(\S*\/)?(\w*sh|kafka-\S*producer\S*( .*)?)$/.test(words.join(' '))
    ) {
      throw new ConfigError('an exec cannot be interactive; leave out -t, and pipe its input')
    }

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
  const sinceMs = Number(parameter(request, 'since')) * 1000 || 0
  const untilMs = Number(parameter(request, 'until')) * 1000 || Infinity
  const tail = /^\d+$/.test(parameter(request, 'tail'))
    ? Number(parameter(request, 'tail'))
    : Infinity
  const isWanted = { stdout: flag(request, 'stdout'), stderr: flag(request, 'stderr') }
  const hasTimestamps = flag(request, 'timestamps')
  const stream = new OutputStream(reply, options.hasTerminal === true)

  const send = ({ stream: name, data, timeMs }: ContainerLogEntry): void => {
    if (!isWanted[name] || timeMs < sinceMs || timeMs > untilMs) return

    const time = hasTimestamps ? `${new Date(timeMs).toISOString()} ` : ''
    stream.write(name, Buffer.concat([Buffer.from(time), data]))
  }
  if (sendsPast) log.entries.slice(Math.max(0, log.entries.length - tail)).forEach(send)

  if (follows) {
    const unsubscribe = log.follow(send)
    await within({ timeoutMs: Infinity, signal: stream.signal }, nextExit).catch(() => undefined)
    unsubscribe()
  }
  stream.end()
}
