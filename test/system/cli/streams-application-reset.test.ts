import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { streamsApplicationResetTool } from '../../../cli/commands/streams-application-reset.ts'
import {
  countingTopology as countingSubtopologies,
  StreamsThread,
} from '../../support/broker/streams-thread.ts'
import { sendHeartbeat, untilActive } from '../../support/client/streams-heartbeats.ts'
import { runPlainLine } from '../../support/process/tool-run.ts'
import { countingTopology, TestApplication } from '../../support/streams/test-application.ts'

function reset({ k }: TestApplication, line: string) {
  const common = `--bootstrap-server ${k.bootstrapServers} --application-id app`
  return runPlainLine(streamsApplicationResetTool, `${common} ${line}`)
}

async function topicsOf({ k }: TestApplication): Promise<string[]> {
  return (await k.admin.listTopics()).map(({ name }) => name)
}

describe.concurrent('streams-application-reset', () => {
  it('makes an application count again from the start', async () => {
    const topics = { 'app-results': {}, 'other-counts-changelog': {} }
    await using app = await TestApplication.create(1, { topics })
    const { streams } = await app.start(countingTopology())
    await app.produceKeys('aa')
    await app.output(2)
    const active = await reset(app, '--input-topics in')
    expect(active).toMatchObject({ code: 1, out: '' })
    expect(active.err).toContain(
      "ERROR: java.lang.IllegalStateException: Consumer group 'app' is still active",
    )
    await streams.close()

    const out =
      'Reset-offsets for input topics [in]\n' +
      'Following input topics offsets will be reset to (for consumer group app)\n' +
      'Topic: in Partition: 0 Offset: 0\nDone.\n' +
      'Deleting inferred internal topics [app-counts-changelog]\nDone.\n'
    expect((await reset(app, '--input-topics in --dry-run')).out).toContain(
      `Reset Tool----\n${out}`,
    )
    expect(await app.committed()).toBe(2)
    expect(await topicsOf(app)).toContain('app-counts-changelog')
    expect(await reset(app, '--input-topics in')).toEqual({ code: 0, out, err: '' })
    expect(await topicsOf(app)).toEqual(['app-results', 'in', 'other-counts-changelog', 'out'])

    await app.start(countingTopology())
    expect(await app.output(4)).toEqual(['a1', 'a2', 'a1', 'a2'])
  })

  it('keeps the topics of an application whose ID extends its own', async () => {
    const others = ['app-two-counts-changelog', 'app-two-words-repartition']
    const responses = 'app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic'
    const names = [responses, 'app-two-changelog', 'app-twofold-a-changelog', ...others]
    const topics = Object.fromEntries(names.map((name) => [name, {}]))
    await using app = await TestApplication.create(1, { topics })
    await app.k.admin.groups.alterOffsets('app-two', [{ topic: 'in', partition: 0, offset: 0 }])
    const { code, err } = await reset(app, '--input-topics in')
    expect([code, await topicsOf(app)]).toEqual([0, [...others, 'in', 'out']])
    expect(err).toContain(`[${others.join(', ')}], which may belong to the application 'app-two'`)
    await reset(app, `--internal-topics ${others[0]}`)
    expect(await topicsOf(app)).toEqual([others[1], 'in', 'out'])
  })

  it('rejects an active streams group, and trusts the topology of an empty one', async () => {
    await using app = await TestApplication.create()
    const { admin } = app.k
    const topology = countingSubtopologies('app-two', 'in')
    const thread = new StreamsThread('m', { groupId: 'app', topology })
    await untilActive(admin, thread, 2)
    await admin.groups.alterOffsets('app-two', [{ topic: 'in', partition: 0, offset: 0 }])
    const active = await reset(app, '--force')
    expect(active.err).toContain("Streams group 'app' is still active")
    expect([active.code, (await topicsOf(app)).length]).toEqual([1, 4])
    await sendHeartbeat(admin, thread, { memberEpoch: -1 })
    expect(await reset(app, '--input-topics in')).toMatchObject({ code: 0, err: '' })
    expect(await topicsOf(app)).toEqual(['in', 'out'])
  })

  it('removes the member of a crashed instance with --force, but not in a dry run', async () => {
    await using app = await TestApplication.create()
    const { streams } = await app.start(countingTopology())
    streams.kill()
    await reset(app, '--force --dry-run')
    expect((await app.k.admin.groups.describe('app')).members).toHaveLength(1)
    const { code, out } = await reset(app, '--force')
    expect(out).toMatch(/^Force deleting all active members in the group: app\nNo input or/)
    expect([code, (await app.k.admin.groups.describe('app')).members]).toEqual([0, []])
  })

  it('supports every way to choose the offsets', async () => {
    await using app = await TestApplication.create()
    const times = [1000, 2000, 3000, Date.now()]
    await app.k.produce(
      'in',
      times.map((timestampMs) => ({ value: 'x', timestampMs })),
    )
    const file = join(app.stateDir, 'plan.csv')
    writeFileSync(file, 'in,0,2\n')
    const cases = [
      ['--to-latest', 4, ''],
      ['--shift-by -3', 1, ''],
      ['--to-offset 9', 4, 'New offset (9) is higher than latest offset. Value will be set to 4'],
      ['--shift-by -9', 0, 'New offset (-5) is lower than earliest offset. Value will be set to 0'],
      ['--to-datetime 1970-01-01T00:00:01.500', 1, ''],
      ['--to-datetime 2200-01-01T00:00:00.000', 4, 'Falling back to latest known offset.'],
      ['--by-duration PT1H', 3, ''],
      [`--from-file ${file}`, 2, ''],
      ['--to-earliest', 0, ''],
    ] as const
    for (const [line, offset, note] of cases) {
      const { out } = await reset(app, `--input-topics in ${line}`)
      expect(out).toContain(`${note}\nTopic: in Partition: 0 Offset: ${offset}\n`)
      expect(await app.committed()).toBe(offset)
    }
    expect((await reset(app, `--input-topics out --from-file ${file}`)).err).toContain(
      'has no offset for out-0',
    )
    await reset(app, '--intermediate-topics in')
    expect(await app.committed()).toBe(4)
  })

  it('reports mistakes, and changes nothing for an invalid internal topic', async () => {
    const topics = { 'app-a-repartition': {}, 'app-b-changelog': {} }
    await using app = await TestApplication.create(1, { topics })
    const invalid = await reset(app, '--input-topics in --internal-topics out')
    expect([invalid.code, await app.committed()]).toEqual([1, undefined])
    expect(invalid.err).toContain('Invalid topic specified in the --internal-topics option')
    expect((await reset(app, '--to-latest --shift-by 1')).err).toContain(
      `Option "[to-latest]" can't be used with option "[shift-by]"`,
    )
    const missing = await reset(app, '--input-topics nope --internal-topics app-b-changelog')
    expect(missing.code).toBe(1)
    expect(missing.out).toContain(
      'Following input topics are not found, skipping them\nTopic: nope',
    )
    expect(await topicsOf(app)).toEqual(['app-a-repartition', 'in', 'out'])
  })
})
