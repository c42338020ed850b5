import { request } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import type { Call } from './call.ts'

const PATIENCE_MS = 20_000
const POLL_MS = 100
/** A worker rejects some requests while its group rebalances, and clients are expected to retry. */
const REBALANCING = /due to stale configuration|a rebalance is expected|e\.g\. worker rebalance/

export interface Answer {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** The worker to call, and the values of `{d}` and `{t}`. */
export interface Place {
  readonly url: string
  /** The URLs of the other workers in its group. */
  readonly others?: readonly string[]
  /** The worker's private directory, which contains `in.txt`. */
  readonly directory: string
  /** A topic that only this worker writes to. */
  readonly topic: string
}

/** Sends a call, and repeats it during a rebalance or until the response matches `call.until`. */
export async function play(place: Place, call: Call): Promise<Answer> {
  const deadline = Date.now() + PATIENCE_MS
  for (;;) {
    const answer = await send(place, call)
    const isFinal =
      call.until === undefined
        ? answer.status < 400 || !REBALANCING.test(answer.body)
        : has(answer, call.until.replace('{t}', place.topic))
    if (isFinal || Date.now() > deadline) return answer
    await pause(POLL_MS)
  }
}

function has(answer: Answer, text: string): boolean {
  if (!text.startsWith('@states ')) return answer.body.includes(text)
  if (answer.status !== 200) return false
  const { connector, tasks } = JSON.parse(answer.body) as {
    readonly connector: { readonly state: string }
    readonly tasks: readonly { readonly state: string }[]
  }
  return `@states ${[connector, ...tasks].map(({ state }) => state).join(' ')}` === text
}

function send({ url, directory, topic }: Place, call: Call): Promise<Answer> {
  const text = call.text ?? (call.body === undefined ? undefined : JSON.stringify(call.body))
  const body = text?.replaceAll('{d}', directory).replaceAll('{t}', topic)
  const headers: Record<string, string> = { connection: 'close', ...call.headers }
  if (call.body !== undefined) headers['content-type'] = 'application/json'
  if (body !== undefined) headers['content-length'] = String(Buffer.byteLength(body))
  const { hostname, port } = new URL(url)
  return new Promise((resolve, reject) => {
    const sent = request(
      { hostname, port, method: call.method, path: call.path, headers },
      (answer) => {
        const parts: Buffer[] = []
        answer.on('data', (part: Buffer) => parts.push(part))
        answer.once('error', reject)
        answer.once('end', () => {
          resolve({
            status: answer.statusCode ?? 0,
            headers: answer.headers as Readonly<Record<string, string>>,
            body: Buffer.concat(parts).toString(),
          })
        })
      },
    )
    sent.once('error', reject)
    sent.end(body)
  })
}
