import type { FastifyReply, FastifyRequest } from 'fastify'

const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ')

/** Formats a request as Kafka Connect logs it: extended NCSA format plus the latency in ms. */
export function accessLine(request: FastifyRequest, reply: FastifyReply, nowMs: number): string {
  const { method, url, ip, headers, raw } = request
  const requestLine = `"${method} ${url} HTTP/${raw.httpVersion}"`
  const bytes = String(reply.getHeader('content-length') ?? 0)
  const tookMs = Math.round(reply.elapsedTime)
  const from = `"${headers.referer ?? '-'}" "${headers['user-agent'] ?? '-'}"`
  return `${ip} - - [${timeText(nowMs)}] ${requestLine} ${reply.statusCode} ${bytes} ${from} ${tookMs}`
}

/** `23/Dec/2026:14:05:06 +0000` */
function timeText(ms: number): string {
  const [date = '', time = ''] = new Date(ms).toISOString().split(/[T.]/)
  const [year, month, day] = date.split('-')
  return `${day}/${MONTHS[Number(month) - 1]}/${year}:${time} +0000`
}
