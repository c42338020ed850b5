import { spawnSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Job, Outcome } from '../../../support/sandbox/process-worker.ts'

const WORKER = join(import.meta.dirname, '../../../support/sandbox/process-worker.ts')
const PRELUDE = `const log = (...values) => console.log('>', JSON.stringify(values));`
const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 1024 })
const KEY = JSON.stringify(privateKey.export({ type: 'pkcs8', format: 'pem' }))

const FETCH = `import http from 'http'; import { gzipSync } from 'zlib'
  const server = http.createServer((_, response) =>
    response.setHeader('content-encoding', 'gzip').end(gzipSync('abc'))).listen(0, '127.0.0.1', async () => {
    globalThis.response = await fetch('http://127.0.0.1:' + server.address().port, { signal: AbortSignal.timeout(40000) })
    log(await response.text()); server.close() })`

function withWorker(main: string, worker: string): string {
  return `const threads = require('worker_threads'); const { parentPort, workerData } = threads
    const start = (options) => new threads.Worker(__filename, options)
    if (threads.isMainThread) { ${main} } else { ${worker} }`
}

/** A script that starts with `import` or `await` is an ES module. */
const LIKE_NODE: Record<string, string> = {
  'orders ticks, promises and timers': `setTimeout(() => {
    setTimeout(log, 20, 'timeout'); setImmediate(log, 'immediate')
    Promise.resolve().then(() => { process.nextTick(log, 'late'); queueMicrotask(() => log('task')) })
    process.nextTick(log, 'tick') })`,
  'clears, refreshes and unreferences timers': `clearTimeout(+setTimeout(log, 1, 'cleared'))
    log(setInterval(log, 60000).unref().hasRef())
    let count = 0
    setTimeout(function () { log(++count); if (count < 3) this.refresh() }, 2 ** 31)`,
  'has promise timers': `import timers from 'timers/promises'; import { promisify } from 'util'
    log(await promisify(setTimeout)(1, 'a'), await timers.setImmediate('b'))
    for await (const value of timers.setInterval(1, 'c')) { log(value); break }
    await timers.setTimeout(9000, 0, { signal: AbortSignal.timeout(2) })
      .catch((error) => log(error.code, error.cause.name))`,
  'keeps an AsyncLocalStorage': `const storage = new (require('async_hooks').AsyncLocalStorage)()
    const show = () => log(storage.getStore())
    show(); setImmediate(() => storage.enterWith(3)); setImmediate(show)
    storage.run(1, () => setImmediate(show)); storage.run(2, () => process.nextTick(show))`,
  'emits beforeExit until nothing is left': `let count = 0; process.exitCode = '259'
    process.on('beforeExit', (code) => { log(code); if (++count < 3) setImmediate(log) })
    process.on('exit', (code) => { log('exit', code); setImmediate(log, 'never') })`,
  'stops at process.exit': `process.on('exit', (code) => { log(code); process.exit(5) })
    try { process.exit(4) } catch { log('caught') } finally { log('finally') }`,
  'exits on an exception': `process.on('exit', log); setTimeout(() => { throw new Error('x') })`,
  'exits on a rejection': `Promise.reject(1); setTimeout(log, 50)`,
  'exits if the handler throws': `process.on('uncaughtException', (e) => { throw e }); throw 1`,
  'exits on an unsettled await': `await new Promise(() => {})`,
  'exits on a rejected entry': `await null; setInterval(log, 50); throw new Error('x')`,
  'handles errors from every queue': `const fail = (text) => { throw new Error(text) }
    process.on('uncaughtException', (error, origin) => log(error.message, origin))
    const target = new EventTarget(); target.addEventListener('a', () => fail('event'))
    const steps = [() => process.nextTick(fail, 'tick'), () => queueMicrotask(() => fail('task')),
      async () => fail('promise'), () => target.dispatchEvent(new Event('a')), () => fail('timer')]
    const next = () => { if (steps.length > 1) setTimeout(next, 2); steps.shift()() }; next()`,
  'signals itself': `setInterval(() => {}, 1000)
    process.once('SIGTERM', (name) => { log(name); process.kill(process.pid, name) })
    process.on('exit', log); process.kill(process.pid); log('sent')`,
  'has ordinary dates': `class Day extends Date {}
    log(new Date().constructor === Date, new Day() instanceof Day, typeof Date(), new Date(0),
      structuredClone(new Date()) instanceof Date, Date.UTC(2000), Date.name)`,
  'has an environment and standard streams': `process.env.A = 1; process.env.TZ = 'Asia/Tokyo'
    log(process.env.A, new Date(0).getHours(), String(process), typeof process.send)
    const source = require('stream').Readable.from(['> piped\\n']); source.pipe(process.stdout)
    source.on('end', () => process.stdin.on('end', log).resume())`,
  'gets built-in modules': `log(process.getBuiltinModule('node:os') === require('os'),
    process.getBuiltinModule('none'))`,
  'exposes its loader': `log(process.mainModule === module,
    process.getBuiltinModule('module').createRequire(__filename)('fs') === require('fs'))`,
  'gives generated code the same process': `log(new Function('return process')() === process,
    (0, eval)('globalThis.process') === process, require('vm').runInThisContext('process') === process)`,
  'runs a vm.Script on its own clock': `const { Script } = require('vm')
    const script = new Script('(function () { setTimeout(this, 1, process.pid) })', { filename: 'a.js' })
    script.runInThisContext().call((pid) => log(pid === process.pid, Buffer.isBuffer(script.createCachedData())))`,
  'has timers and clocks that do not look like mocks': `log(clearTimeout.name, String(Date.now),
    typeof Object.getPrototypeOf(performance).now)`,
  'takes directories from its environment': `const os = require('os')
    Object.assign(process.env, { TMPDIR: '/a/', TEMP: '/a', HOME: '/home/b', USERPROFILE: '/home/b' })
    log(os.tmpdir(), os.homedir())`,
  'starts without earlier patches to HTTP messages': `const { IncomingMessage, OutgoingMessage } = require('http')
    for (const { prototype } of [IncomingMessage, OutgoingMessage]) { log(prototype.extra); prototype.extra = 1 }`,
  'fetches a compressed response': FETCH,
  compresses: `import zlib from 'zlib'; import { promisify } from 'util'
    import { text } from 'stream/consumers'
    const data = 'abc'.repeat(100000)
    for (const [pack, unpack] of [['gzip', 'Gunzip'], ['brotliCompress', 'BrotliDecompress'],
      ['zstdCompress', 'ZstdDecompress']]) {
      const bytes = await promisify(zlib[pack])(data)
      log(bytes.length, await text(zlib['create' + unpack]().end(bytes)) === data)
    }
    log((await text(new Blob([data]).stream().pipeThrough(new CompressionStream('gzip')))).length)
    zlib.gunzip('not gzip', (error) => log(error.code))
    zlib.gunzip(zlib.gzipSync('abc').subarray(0, 15), (error) => process.on('exit', () => log(error.code)))`,
  'derives keys and encrypts': `import node from 'crypto'; import { promisify } from 'util'
    const { subtle } = crypto; const salt = Buffer.from('salt'); const hash = 'SHA-256'
    const show = (bytes) => log(bytes.constructor.name, Buffer.from(bytes).toString('hex'))
    show(await subtle.digest(hash, salt)); show(await promisify(node.pbkdf2)('a', 'b', 2, 8, 'sha1'))
    const hmac = await subtle.importKey('raw', salt, { name: 'HMAC', hash }, false, ['sign'])
    show(await subtle.sign('HMAC', hmac, salt))
    for (const name of ['PBKDF2', 'HKDF']) {
      const key = await subtle.importKey('raw', salt, name, false, ['deriveBits'])
      show(await subtle.deriveBits({ name, hash, salt, info: salt, iterations: 2 }, key, 256))
    }
    const secret = node.publicEncrypt(${KEY}, salt); console.log(secret)
    show(node.privateDecrypt(${KEY}, secret)); show(node.createSign('sha256').sign(${KEY}))`,
  'repeats its time and randomness': `const node = require('crypto')
    console.log(Math.random(), node.randomBytes(8), node.randomInt(1e9), process.hrtime(),
      new Function('return [Date.now(), Math.random()]')(), performance.now(), process.uptime(),
      node.randomFillSync(new Uint32Array(3), 1), process.memoryUsage(), require('os').freemem(),
      new Intl.DateTimeFormat('en', { fractionalSecondDigits: 3 }).format(), crypto.randomUUID())
    log(crypto.randomUUID()[14], node.randomFillSync(new Uint32Array(3), 1, 1).map(Boolean))`,
  'compiles WebAssembly': `await WebAssembly.compile(Uint8Array.of(1)).catch((e) => log(e.name))
    log(Object.keys(await WebAssembly.instantiate(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0))).sort())`,
  'measures and traces': `const tracing = require('diagnostics_channel').tracingChannel('a')
    tracing.subscribe({ start: log, end: log }); tracing.traceSync(() => 1, {})
    new PerformanceObserver((list) => log(list.getEntries()[0].duration)).observe({ type: 'measure' })
    performance.mark('a', { startTime: 1 }); performance.measure('b', { start: 'a', end: 4 })`,
  'starts without earlier patches': `try { added } catch (error) { log(error.name) }
    log(typeof sloppy, [].extra, Error.stackTraceLimit, typeof escape, typeof unescape)
    globalThis.added = sloppy = Array.prototype.extra = Error.stackTraceLimit = escape = 1
    global.unescape = global.fetch = global.setTimeout = 2
    log(added, unescape, fetch, setTimeout)`,
  'calls an async hook': `const { createHook, executionAsyncId } = require('async_hooks')
    const values = new Map(); let current = 'outer'
    createHook({ init: (id) => values.set(id, current), before: (id) => (current = values.get(id)) }).enable()
    for (current of ['a', 'b']) setTimeout(async () => { log(current); await null; log(current) }, 1)`,
  'queues messages until a port has a listener': `const { port1, port2 } = new MessageChannel()
    const value = { a: 1 }; port1.postMessage(value); port1.postMessage(2); value.a = 3
    setTimeout(() => {
      log(require('worker_threads').receiveMessageOnPort(port2))
      port2.on('close', () => log('closed')).onmessage = ({ data }) => { log(data); port1.close() } }, 5)`,
  'exchanges messages and ports with a worker': withWorker(
    `const { port1, port2 } = new MessageChannel(); globalThis.own = 1
    const worker = start({ workerData: { port2 }, transferList: [port2], argv: ['a'], env: { B: 'b' } })
    port1.once('message', (value) => { log(value); worker.postMessage(20) })
    worker.on('message', log).on('exit', (code) => log('exit', code))`,
    `workerData.port2.postMessage([typeof own, process.argv[2], process.env.B, threads.threadId])
    parentPort.once('message', (value) => { parentPort.postMessage(value + 1); process.exit(3) })`,
  ),
  'closes the ports of a worker that ends': withWorker(
    `const { port1, port2 } = new MessageChannel(); start({ workerData: port2, transferList: [port2] })
    port1.on('message', log).on('close', () => log('closed'))`,
    `workerData.postMessage(1); workerData.postMessage(2)`,
  ),
  'reports the error of a worker': withWorker(
    `start().on('error', ({ message }) => log(message)).on('exit', log)`,
    `setTimeout(() => { throw new Error('failed') })`,
  ),
  'terminates a worker, and does not wait for an unreferenced one': withWorker(
    `start().unref(); start().on('message', async function () { log(await this.terminate()) })`,
    `setInterval(() => {}, 1000); parentPort.postMessage(0)`,
  ),
  'runs a worker during Atomics.wait': withWorker(
    `const cells = new Int32Array(new SharedArrayBuffer(8)); const startMs = Date.now()
    start({ workerData: cells }).on('message', () => {
      log(Atomics.notify(cells, 1), Atomics.notify(cells, 0), Atomics.wait(cells, 1, 0))
      log(cells[1], Date.now() - startMs >= 100, Atomics.wait(cells, 1, 7, 5)) })`,
    `const alive = setInterval(() => {}, 1000)
    Atomics.waitAsync(workerData, 0, 0).value.then(() => setTimeout(() => require('fs').stat('.', () => {
      workerData[1] = 7; Atomics.notify(workerData, 1); clearInterval(alive) }), 110))
    parentPort.postMessage(0)`,
  ),
  'lets a worker finish for an exit listener': withWorker(
    `const cells = new Int32Array(new SharedArrayBuffer(4)); start({ workerData: cells })
    process.on('exit', () => { if (Atomics.wait(cells, 0, 0, 30000) === 'timed-out') log('late') })
    process.on('exit', () => (process.exitCode = 4)); process.exit()`,
    `import('fs').then(({ writeSync }) => {
      writeSync(1, '> last\\n'); workerData[0] = 1; Atomics.notify(workerData, 0) })`,
  ),
}

const ESCAPES: Record<string, string> = {
  'a child process (spawn "git")': `require('child_process').spawn('git')`,
  'a child process (cluster.fork)': `require('cluster').fork()`,
  'a worker thread with the option "eval"': `new (require('worker_threads').Worker)('', { eval: true })`,
  'another thread to run its promises or its I/O during Atomics.wait()': `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`,
  'a native addon (a.node)': `process.dlopen({}, 'a.node')`,
  'crypto.generateKeyPairSync()': `require('crypto').generateKeyPairSync('ed25519')`,
  'vm.Script.runInNewContext()': `new (require('vm').Script)('1').runInNewContext()`,
  'vm.runInNewContext()': `require('vm').runInNewContext('1')`,
}

const directory = mkdtempSync(join(tmpdir(), 'kafkette-process-'))
const jobs: Job[] = []
let results: Outcome[][][]
let scripts = 0

function writeScript(source: string): string {
  const file = join(directory, `${scripts++}.${/^(import|await)/.test(source) ? 'mjs' : 'cjs'}`)
  writeFileSync(file, PRELUDE + source)
  return file
}

function runNode(file: string, input = '', flags: string[] = []) {
  return spawnSync(process.execPath, [...flags, file], { input, encoding: 'utf8', timeout: 50_000 })
}

/** All jobs run in one worker. Reading the outcomes checks that a second run had the same ones. */
function addJob(source: string, options: Omit<Job, 'file'> = {}) {
  const file = writeScript(source)
  const index = jobs.push({ file, ...options }) - 1
  const outcomes = () => {
    const [first, second] = results[index]!
    expect(second).toEqual(first)
    return first!.map(({ output, ...rest }) => ({ logs: logsOf(output), ...rest }))
  }
  return { file, outcomes }
}

function logsOf(output: string): string[] {
  return output.match(/(?<=^> ).*/gm) ?? []
}

beforeAll(() => {
  const { status, stdout, stderr } = runNode(WORKER, JSON.stringify(jobs))
  if (status !== 0) throw new Error(stderr)
  results = (JSON.parse(stdout) as { results: Outcome[][][] }).results
})
afterAll(() => rmSync(directory, { recursive: true }))

describe('a simulated process', () => {
  for (const [name, source] of Object.entries(LIKE_NODE)) {
    const job = addJob(source)
    it(`${name}, as Node does`, () => {
      const { stdout, status, signal } = runNode(job.file)
      expect(status === 1).toBe(/^exits on an? (exception|reject)/.test(name))
      expect(job.outcomes()).toEqual([{ logs: logsOf(stdout), exit: { code: status, signal } }])
    })
  }

  for (const [need, source] of Object.entries(ESCAPES)) {
    const job = addJob(`\ntry { ${source} } catch {} log('continued')`)
    it(`ends when it needs ${need}`, () => {
      expect(job.outcomes()).toEqual([{ logs: [], escape: { need, line: 2 } }])
    })
  }

  for (const call of [
    'new Function("return " + code)()',
    '(0, eval)(code)',
    'Promise.resolve(code).then(eval)',
  ]) {
    const job = addJob(`const code = 'import("node:os")'; ${call}.then(log, log)`)
    it(`ends at an import in ${call}`, () => {
      const need = 'import("node:os") in code that is generated at run time'
      expect(job.outcomes()).toMatchObject([{ logs: [], escape: { need } }])
    })
  }

  for (const mode of ['throw', 'strict', 'warn', 'warn-with-error-code', 'none']) {
    const flags = [`--unhandled-rejections=${mode}`]
    const job = addJob(
      `process.once('unhandledRejection', (reason) => log(reason))
      Promise.reject(1); Promise.reject(2); setTimeout(log, 1, 'alive')`,
      { flags },
    )
    it(`applies --unhandled-rejections=${mode}`, () => {
      const { stdout, status } = runNode(job.file, '', flags)
      expect(job.outcomes()).toMatchObject([{ logs: logsOf(stdout), exit: { code: status } }])
    })
  }

  it('is freed after it has used fetch', () => {
    const file = writeScript(FETCH)
    const input = JSON.stringify(Array.from({ length: 10 }, () => ({ file })))
    const { stdout } = runNode(WORKER, input, ['--expose-gc'])

    // Node's caches can reference the first and the latest of the 20 processes.
    expect((JSON.parse(stdout) as { retained: number }).retained).toBeLessThan(5)
  })

  const twins = addJob(
    `const { pid } = process; const key = Symbol.for('registry'); const util = require('util')
    const channel = require('diagnostics_channel').channel('a'); channel.subscribe((id) => log(id))
    globalThis.id ??= pid; global[key] ??= pid; Reflect.id ??= pid; util.id ??= pid
    setTimeout(async () => {
      log(id, global[key], Reflect.id, util.id); channel.publish(pid)
      if (pid === 100) throw new Error('only the first')
    }, 5)`,
    { instances: 2 },
  )
  it('shares neither state nor errors with another instance', () => {
    expect(twins.outcomes()).toMatchObject([
      { logs: ['[100,100,100,100]', '[100]'], exit: { code: 1 } },
      { logs: ['[101,101,101,101]', '[101]'], exit: { code: 0 } },
    ])
  })

  const waiting = `process.on('exit', log); setTimeout(log, 5); log(1); log(2)`
  const killed = addJob(waiting, { onOutput: 'kill' })
  const terminated = addJob(waiting, { onOutput: 'terminate' })
  it('stops at once when it is killed, and in the next event on SIGTERM', () => {
    expect(killed.outcomes()).toMatchObject([{ logs: ['[1]'], exit: { signal: 'SIGKILL' } }])
    expect(terminated.outcomes()).toMatchObject([
      { logs: ['[1]', '[2]'], exit: { signal: 'SIGTERM' } },
    ])
  })

  const exporting = addJob(`const context = { active: () => ({ getValue: () => true }) }
    globalThis[Symbol.for('opentelemetry.js.api.1')] = { context }
    require('https').request('https://localhost:1').on('error', ({ code }) => log(code)).end()
    log('sent')`)
  it("fails a tracer's export in a later event, and continues", () => {
    expect(exporting.outcomes()).toMatchObject([
      { logs: ['["sent"]', '["ECONNREFUSED"]'], exit: { code: 0 } },
    ])
  })

  const killedWithWorker = addJob(withWorker('start()', 'log(1); setTimeout(log, 5, 2)'), {
    onOutput: 'kill',
  })
  it('takes its workers with it when it is killed', () => {
    expect(killedWithWorker.outcomes()).toEqual([
      { logs: ['[1]'], exit: { code: null, signal: 'SIGKILL' } },
    ])
  })

  const chain = (delay: string) =>
    addJob(`const start = Date.now(); const times = []
      const arm = () => setTimeout(() => times.push(Date.now() - start) < 4 ? arm() : log(...times), ${delay})
      arm()`)
  const endless = chain('-Date.now()')
  const catchingUp = chain('-5000')
  it('backs off a chain of overdue timers, unless their deadline is recent', () => {
    expect(endless.outcomes()[0]!.logs).toEqual(['[1,51,2551,12551]'])
    expect(catchingUp.outcomes()[0]!.logs).toEqual(['[1,2,3,4]'])
  })

  const busy = addJob(`const start = Date.now(); const show = () => log(Date.now() - start)
    setTimeout(show, 10)
    while (Date.now() < start + 2000);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000)
    setTimeout(show, 10)`)
  it('handles no event during a busy wait', () => {
    expect(busy.outcomes()[0]!.logs).toEqual(['[3000]', '[3010]'])
  })

  it.each(['throw', 'reject'])('does not hide an error of the runner (%s)', (onOutput) => {
    const file = writeScript(`process.on('uncaughtException', () => {}); try { log() } catch {}`)
    const { status, stderr } = runNode(WORKER, JSON.stringify([{ file, onOutput }]))
    expect(stderr).toContain('a bug in the runner')
    expect(status).toBe(1)
  })
})
