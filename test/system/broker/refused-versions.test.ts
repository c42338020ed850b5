import { expect, it, onTestFinished, vi } from 'vitest'
import { startCluster, type Broker } from '../../../fixture/index.ts'
import { sendBytes } from '../../support/client/raw-client.ts'

/** Sends only a request header, with the client ID "a". */
function sendHeader(broker: Broker, apiKey: number, version: number) {
  const frame = Buffer.of(0, 0, 0, 12, 0, apiKey, 0, version, 0, 0, 0, 1, 0, 1, 97, 0)
  return sendBytes(broker, frame, { wantedBytes: 1 })
}

function captureWarnings(): () => readonly string[] {
  const spy = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => spy.mockRestore())
  return () => spy.mock.calls.map(([warning]) => String(warning))
}

it('warns once of a removed version, and names it as the cause of timeouts', async () => {
  const warnings = captureWarnings()
  await using k = await startCluster({ brokers: 2, topics: { t: {} } })
  for (const id of [1, 1, 2]) await sendHeader(k.broker(id), 8, 1)

  const warning = /Client "a" sent OffsetCommit v1.* 3\.9 is the last release/
  expect(warnings()).toEqual([expect.stringMatching(warning)])

  const cause = /likely cause: client "a" sent OffsetCommit v1.*\n.* 3\.9 is the last release/
  await expect(k.until.lag('g', 0, { timeoutMs: 1 })).rejects.toThrow(cause)
  await expect(k.read('t', { count: 1, timeoutMs: 50 })).rejects.toThrow(cause)
  expect(await k.requests({ api: 'OffsetCommit', broker: 2 })).toMatchObject([
    { version: 1, clientId: 'a', outcome: 'closed', errors: ['UNSUPPORTED_VERSION'] },
  ])

  await k.reset()
  await expect(k.read('t', { count: 1, timeoutMs: 50 })).rejects.not.toThrow(warning)
})

it('names the first release of a newer version or API, and lets ApiVersions negotiate', async () => {
  const warnings = captureWarnings()
  await using k = await startCluster({ protocol: '2.8' })
  await sendHeader(k.broker(1), 18, 4)
  await sendHeader(k.broker(1), 1, 13)
  await sendHeader(k.broker(1), 66, 0)
  await sendHeader(k.broker(1), 3, 99)

  expect(warnings()).toEqual([
    expect.stringMatching(/Fetch v13.* 3\.1 is the first release/),
    expect.stringMatching(/ListTransactions v0.* 3\.0 is the first release/),
    expect.stringMatching(/Metadata v99.* no other release/),
  ])
  expect((await k.upgradeCheck()).verdict).toBe('inconclusive')
})
