// Measures what 1,000 ACLs cost in produce throughput, by comparing `kafkette start --acls` against
// `kafkette start`. A third of the ACLs are for other users of the topic, a third for other topics,
// and a third are prefixes. One broker takes acks=all writes on four connections. Each pair has its
// own processes and a warm-up, and its two runs of 1.5 s are interleaved in ten slices.
//
//   npm run bench security [PAIRS] [OTHER_MAIN]
//
// PAIRS is 16 by default. OTHER_MAIN is the dist/cli/main.js of another build, with which this
// build is then compared instead, with security off.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Acl } from '../fixture/index.ts'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { buildPackage } from './support/contenders.ts'
import { positiveInteger } from './support/options.ts'
import { comparePairs } from './support/paired-starts.ts'

const ACLS = 1000
const METHOD = { pairsPerStart: 1, slices: 10 }

/** A third each: other users of the topic, other topics of the user, and prefixes. */
function distraction(index: number): Acl {
  const user = 'ANONYMOUS'
  if (index % 3 === 0) return { user: `user-${index}`, allow: 'WRITE', topic: 'load' }
  if (index % 3 === 1) return { user, allow: 'WRITE', topic: `topic-${index}` }
  return { user, deny: 'WRITE', topic: `load-${index}`, prefixed: true }
}

const [pairs = '16', main] = process.argv.slice(3)
buildPackage()
const directory = temporaryDirectory()
const file = join(directory, 'acls.json')
const others = Array.from({ length: ACLS - 1 }, (_, index) => distraction(index))
writeFileSync(file, JSON.stringify([...others, { user: 'ANONYMOUS', allow: 'ALL', topic: 'load' }]))
const sides = {
  plain: { flags: [], main },
  changed: { flags: main === undefined ? ['--acls', file] : [] },
}
console.table(await comparePairs(sides, positiveInteger(pairs), METHOD))
