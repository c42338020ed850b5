import dns from 'node:dns'
import http from 'node:http'
import https from 'node:https'
import { Socket } from 'node:net'
import tls from 'node:tls'
import { afterEach, beforeEach, vi } from 'vitest'

export const BLOCKED = 'blocked by the test'

/** During each test of the calling suite, Node's network clients throw, as under a strict mock. */
export function useBrokenNetwork(): void {
  const block = (): never => {
    throw new Error(BLOCKED)
  }

  beforeEach(() => {
    vi.spyOn(Socket.prototype, 'connect').mockImplementation(block)
    vi.spyOn(dns, 'lookup').mockImplementation(block)
    vi.spyOn(tls, 'connect').mockImplementation(block)
    vi.spyOn(http, 'ClientRequest').mockImplementation(block)
    vi.spyOn(http, 'request').mockImplementation(block)
    vi.spyOn(https, 'request').mockImplementation(block)
    vi.spyOn(globalThis, 'fetch').mockImplementation(block)
  })
  afterEach(() => void vi.restoreAllMocks())
}
