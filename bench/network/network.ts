import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { HOST } from '../../fixture/launch/process/properties.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'
import { encodeRequest } from '../../src/wire/request.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { ChildProgram } from '../load/child-program.ts'
import { CLIENT_ID } from '../load/client.ts'
import { spreadOf, type LinkCheck } from '../report/report.ts'
import { cpuMs } from '../support/process-figures.ts'
import type { ProxyCalls } from './proxy-process.ts'
import { NO_LIMITS, type LinkName, type NetworkLimits, type Traffic } from './shaping-proxy.ts'

const PROBE = {
  ms: 250,
  minPings: 5,
  maxPings: 101,
  maxTransfers: 6,
  enough: 0.96,
  maxBytes: 64 * 1024 * 1024,
}

/** Controls the proxy's process. Outside `withLimits`, it forwards at full speed. */
export class Network extends ChildProgram<ProxyCalls> {
  constructor(signal: AbortSignal) {
    super('proxy-process', import.meta.url, signal)
  }

  /** Returns the port that a broker advertises in place of `port`. */
  listen(port: number, clientIds?: string): Promise<number> {
    return clientIds === undefined
      ? this.call('listen', port)
      : this.call('listen', port, clientIds)
  }

  async withLimits<T>(
    limits: NetworkLimits,
    action: () => Promise<T>,
  ): Promise<{ readonly result: T; readonly traffic: Traffic; readonly cpuMs: number }> {
    await this.call('setLimits', limits)
    const beforeMs = cpuMs(this.pid!)
    const result = await action()
    const traffic = await this.call('setLimits', NO_LIMITS)
    return { result, traffic, cpuMs: cpuMs(this.pid!) - beforeMs }
  }

  /** Measures the named links against an echo server. */
  async probe(limits: NetworkLimits, names: readonly LinkName[]): Promise<readonly LinkCheck[]> {
    await using echo = createServer({ noDelay: true }, (socket) => {
      socket.on('error', () => undefined).pipe(socket)
    })
    await once(echo.listen(0, HOST), 'listening')
    const port = await this.listen((echo.address() as AddressInfo).port)
    const { result } = await this.withLimits(limits, async () => {
      const checks: LinkCheck[] = []
      for (const link of names) checks.push(await this.#probeLink(port, link, limits))
      return checks
    })
    return result
  }

  async #probeLink(port: number, link: LinkName, limits: NetworkLimits): Promise<LinkCheck> {
    const { rttMs, bitsPerSecond } = limits[link]
    const clientId = link === 'client' ? CLIENT_ID : 'broker'
    const ping = Buffer.concat(encodeRequest(apiVersionsApi, 0, 0, clientId, {}))
    const socket = connect({ host: HOST, port, noDelay: true })
    let [missing, onEcho] = [0, (): void => undefined]
    socket.on('error', () => undefined)
    socket.on('data', ({ length }: Buffer) => {
      missing -= length
      if (missing === 0) onEcho()
    })
    const echoMs = async (bytes: Buffer): Promise<number> => {
      const startMs = performance.now()
      const echoed = new Promise<null>((resolve) => (onEcho = () => resolve(null)))
      missing = bytes.length
      socket.write(bytes)
      const exit = await Promise.race([echoed, this.ended])
      if (exit !== null) throw new KafketteError('PROCESS', `the network proxy ended with ${exit}`)
      return performance.now() - startMs
    }
    try {
      const pings = Math.min(PROBE.maxPings, Math.max(PROBE.minPings, PROBE.ms / rttMs))
      const times: number[] = []
      while (times.length < pings) times.push(await echoMs(ping))
      const measuredRttMs = spreadOf(times)!.median
      const check = { link, rttMs, bitsPerSecond, measuredRttMs, measuredBitsPerSecond: null }
      if (bitsPerSecond === null) return check
      const bytes = Buffer.alloc(Math.min(PROBE.maxBytes, (bitsPerSecond / 8000) * PROBE.ms))
      // A cold or descheduled probe is slow, so a transfer that falls short is repeated.
      let best = 0
      for (
        let count = 0;
        count < PROBE.maxTransfers && best < PROBE.enough * bitsPerSecond;
        count += 1
      ) {
        best = Math.max(best, (bytes.length * 8000) / ((await echoMs(bytes)) - rttMs))
      }
      return { ...check, measuredBitsPerSecond: best }
    } finally {
      socket.destroy()
    }
  }
}
