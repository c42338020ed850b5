import { join } from 'node:path'
import { expect, it } from 'vitest'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { findKafka } from '../find-kafka.ts'
import { digestsOf, INPUT, ownShortNames, shortNames, type ShortNames } from './short-names.ts'

const kafka = await findKafka()

it.skipIf(kafka === null)("maps principals as Kafka's KerberosShortNamer does", async () => {
  const command = kafka!.javaCommand(join(import.meta.dirname, 'ShortNames.java'), 'off')
  await using java = new LaunchedProcess(command, { maxOutputChars: Infinity })
  java.child.stdin.end(JSON.stringify(INPUT))
  await java.succeeded()
  const expected = JSON.parse(java.stdout) as ShortNames

  expect(ownShortNames()).toEqual(expected)
  const digests = digestsOf(expected)
  expect(await shortNames.replay(() => Promise.resolve(digests))).toEqual(digests)
})
