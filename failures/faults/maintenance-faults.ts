// Planned work on a cluster. Each fault waits for a healthy cluster before it takes a node down.
import { present } from '../../src/base/assert.ts'
import { nonEmptyString, oneOf } from '../../src/base/value-schema.ts'
import type { QuorumDescription, QuorumReplica } from '../../src/client/index.ts'
import type { ClusterNode, ClusterWith, FaultCluster } from './cluster.ts'
import { APPLIED, defineFault, optional, type FaultObserver } from './definition.ts'
import { takeDownTogether } from './process-faults.ts'
import { attempt, together, type Steps } from './steps.ts'
import { topic } from './topic-faults.ts'
import { awaitHealth, reassign, until } from './waits.ts'

type Restartable = ClusterWith<'processes' | 'shutdown'>

const MIN_ISR = 'min.insync.replicas'
const PASSWORD_BYTES = 12
const MOVES = {
  'in-turn': 'at new addresses, one after another',
  reused: "at each other's former addresses",
  'all-at-once': 'at new addresses, all at once',
}

const release = optional(nonEmptyString, 'the newer release (default: the newest)')

export const upgradeRollback = defineFault({
  effect: 'Restarts each node with a newer release, and then again with its earlier one.',
  needs: ['processes', 'shutdown', 'releases'],
  targets: 'cluster',
  params: { release },
  verb: 'began an upgrade that is rolled back',
  instruct: () => 'Upgrade the nodes, and roll them back',
  *apply(cluster, run) {
    const { releases } = cluster
    const { release = releases.newest } = run.params
    const older = cluster.nodes.filter(({ name }) => releases.isOlder(name, release))
    if (older.length === 0) return alreadyRuns(release)

    const earlier = older.map((node) => [node, releases.of(node.name)] as const)
    for (const node of older) yield* restartWith(cluster, run, node, release)
    for (const [node, former] of earlier) yield* restartWith(cluster, run, node, former)
    return APPLIED
  },
})

export const rollingUpgrade = defineFault({
  effect: 'Restarts each node with a newer release, and then raises the feature levels.',
  needs: ['processes', 'shutdown', 'releases'],
  targets: 'cluster',
  params: { release },
  verb: 'began a rolling upgrade',
  instruct: () => 'Upgrade the nodes, and then the feature levels',
  *apply(cluster, run) {
    const { releases } = cluster
    const { release = releases.newest } = run.params
    const older = cluster.nodes.filter(({ name }) => releases.isOlder(name, release))
    if (older.length === 0) return alreadyRuns(release)

    for (const node of older) yield* restartWith(cluster, run, node, release)
    yield* releases.finalize()
    yield* run.report(`The feature levels are raised to those of ${release}`)
    return APPLIED
  },
})

export const newAddress = defineFault({
  effect: 'Restarts the brokers at other addresses. The bootstrap address stays.',
  needs: ['processes', 'shutdown', 'addresses'],
  targets: 'cluster',
  params: {
    how: optional(
      oneOf(['in-turn', 'reused', 'all-at-once']),
      'with `reused`, each takes the address that the previous one has left (default `in-turn`)',
    ),
  },
  variants: [{ how: 'in-turn' }, { how: 'reused' }, { how: 'all-at-once' }],
  verb: 'began to move to other addresses',
  instruct: (_target, { how = 'in-turn' }) => `Restart the brokers ${MOVES[how]}`,
  *apply(cluster, run) {
    const { how = 'in-turn' } = run.params
    const { addresses } = cluster
    const brokers = brokersOf(cluster)
    let vacant: string | undefined

    function* move({ name, nodeId }: ClusterNode): Steps {
      const from = addresses.of(name)
      yield* addresses.startAt(name, vacant)
      if (how === 'reused') vacant = from

      const change = { kind: 'moved', broker: nodeId, from, to: addresses.of(name) } as const
      yield* run.report(`Broker ${nodeId} moves from ${from} to ${change.to}`, change)
    }

    const batches = how === 'all-at-once' ? [brokers] : brokers.map((broker) => [broker])
    for (const batch of batches) yield* restart(cluster, run, batch, move)
    return APPLIED
  },
})

export const replaceBroker = defineFault({
  effect: 'Shuts a broker down, and starts one with the same ID and an empty disk.',
  needs: ['processes', 'shutdown', 'wiping', 'admin'],
  targets: 'one-node',
  harm: 'loses-tail',
  verb: 'is being replaced with an empty disk',
  instruct: (target) => `Replace ${target} with an empty disk`,
  *apply(cluster, run) {
    const node = nodeNamed(cluster, run.target)
    const missed = yield* findReplacementObstacle(cluster, node)
    if (missed !== null) return { missed }

    yield* replaceDisk(cluster, run, node)
    return APPLIED
  },
})

export const replaceController = defineFault({
  effect:
    'Gives a controller an empty disk, removes its old voter and adds the new one. The quorum stays dynamic.',
  needs: ['processes', 'shutdown', 'wiping', 'admin', 'voters'],
  targets: 'one-node',
  harm: 'loses-tail',
  verb: 'is being replaced as a voter',
  instruct: (target) => `Replace the controller ${target} with an empty disk`,
  *apply(cluster, run) {
    const node = nodeNamed(cluster, run.target)
    const { voters } = cluster
    if (!node.isController) return { missed: `${titleOf(node)} is not a controller` }

    const missed = yield* findReplacementObstacle(cluster, node)
    if (missed !== null) return { missed }

    yield* awaitHealth(cluster)
    if (!(yield* voters.makeDynamic())) return { missed: 'voter changes require Kafka 3.9' }

    const before = yield* voters.describe()
    yield* replaceDisk(cluster, run, node, () => replaceVoter(cluster, node.nodeId, before))
    yield* run.report(`Controller ${node.nodeId} is a voter again, with a new directory ID`)
    return APPLIED
  },
})

export const addBroker = defineFault({
  effect:
    'Adds a broker, and makes it lead half of the partitions. In the end it is removed again.',
  needs: ['processes', 'scaling', 'admin'],
  targets: 'cluster',
  lasts: true,
  verb: 'got another broker',
  instruct: () => 'Add a broker, and move partitions to it',
  *apply(cluster, run) {
    const added = yield* add(cluster, run)
    const before = (yield* cluster.admin.listPartitions()).filter((it) => it.partition % 2 === 0)

    yield* reassign(
      cluster,
      before.map((each) => ({ ...each, replicas: [added.nodeId, ...each.replicas.slice(0, -1)] })),
    )
    yield* run.report(`Broker ${added.nodeId} leads ${before.length} partitions`)

    return {
      *undo() {
        yield* reassign(cluster, before)
        yield* remove(cluster, run, added)
      },
    }
  },
})

export const drainBroker = defineFault({
  effect: "Moves a broker's replicas to a new broker, and shuts it down. In the end it returns.",
  needs: ['processes', 'shutdown', 'scaling', 'admin'],
  targets: 'one-node',
  lasts: true,
  verb: 'is being drained',
  instruct: (target) => `Drain ${target}, and shut it down`,
  *apply(cluster, run) {
    const { name, nodeId } = nodeNamed(cluster, run.target)
    const partitions = yield* cluster.admin.listPartitions()
    const before = partitions.filter(({ replicas }) => replicas.includes(nodeId))
    if (before.length === 0) return { missed: `node ${nodeId} has no replicas` }

    const added = yield* add(cluster, run)
    const replace = (id: number): number => (id === nodeId ? added.nodeId : id)
    yield* reassign(
      cluster,
      before.map((each) => ({ ...each, replicas: each.replicas.map(replace) })),
    )

    yield* run.report(`Broker ${nodeId} has no replicas left, and shuts down`)
    yield* cluster.shutdown.stop(name)

    return {
      *undo() {
        yield* cluster.processes.start(name)
        yield* awaitHealth(cluster)
        yield* reassign(cluster, before)
        yield* remove(cluster, run, added)
      },
    }
  },
})

export const rackFailure = defineFault({
  effect: 'Kills all brokers of a rack, including the followers that its consumers fetch from.',
  needs: ['processes'],
  targets: 'cluster',
  lasts: true,
  params: { rack: optional(nonEmptyString, "its `broker.rack` (default: the first broker's)") },
  witness: 'follower-fetch',
  verb: 'lost a rack',
  instruct: (_target, { rack }) => `Fail ${rack === undefined ? 'a rack' : `rack "${rack}"`}`,
  *apply(cluster, run) {
    const { processes } = cluster
    const { rack = brokersOf(cluster)[0]?.rack } = run.params
    if (rack === undefined) return { missed: 'the brokers have no broker.rack' }

    const brokers = brokersOf(cluster).filter((each) => each.rack === rack)
    if (brokers.length === 0) return { missed: `no broker is in rack "${rack}"` }

    yield* run.report(`Rack "${rack}" fails, with ${titlesOf(brokers)}`)
    return yield* takeDownTogether(cluster, brokers, (name) =>
      processes.kill(name, { isSilent: true }),
    )
  },
})

export const rotateCertificates = defineFault({
  effect: 'Gives each broker a new certificate from the same CA, and restarts it.',
  needs: ['processes', 'shutdown', 'certificates'],
  targets: 'cluster',
  verb: 'began to rotate its certificates',
  instruct: () => 'Rotate the certificates',
  *apply(cluster, run) {
    for (const broker of brokersOf(cluster)) {
      // Only a new connection sees the new certificate.
      yield* restart(cluster, run, [broker], function* ({ name, nodeId }) {
        yield* cluster.certificates.startRenewed(name)
        yield* run.report(`Broker ${nodeId} starts with a new certificate`)
      })
    }
    return APPLIED
  },
})

export const rotatePassword = defineFault({
  effect: 'Changes SCRAM passwords. Open connections continue, and a new login needs the new one.',
  needs: ['passwords'],
  targets: 'cluster',
  params: {
    user: optional(nonEmptyString, 'the user (default: all of them)'),
    password: optional(nonEmptyString, 'the new password (default: a random one)'),
  },
  harm: 'none',
  verb: 'had passwords changed',
  instruct: () => 'Rotate the SCRAM passwords',
  *apply({ passwords, random }, run) {
    const users = passwords.users.filter((user) => user === (run.params.user ?? user))
    if (users.length === 0) return { missed: `there is no SCRAM user "${run.params.user}"` }

    for (const user of users) {
      const { password = random.bytes(PASSWORD_BYTES).toString('hex') } = run.params
      yield* passwords.change(user, password)
      yield* run.report(`User "${user}" has a new password`, { kind: 'password', user, password })
    }
    return APPLIED
  },
})

export const uncleanElection = defineFault({
  effect:
    'Elects a replica outside the ISR for each partition of a topic. The last records are destroyed.',
  needs: ['processes', 'shutdown', 'admin'],
  targets: 'topic',
  params: { topic },
  harm: 'elects-unclean',
  verb: 'began an unclean election',
  explain: (_params, name) => `began an unclean election for topic ${name}`,
  instruct: (name) => `Elect leaders outside the ISR for ${name}`,
  *apply(cluster, run) {
    const { admin, processes } = cluster
    const { target: name } = run
    const spec = yield* admin.findTopic(name)
    const [leader, follower] = brokersOf(cluster)
    if (spec === undefined) return { missed: `there is no topic "${name}"` }
    if (leader === undefined || follower === undefined) return { missed: 'it requires two brokers' }

    const setMinIsr = (value: string | null): Steps =>
      admin.send({ op: 'alter-topic', topic: name, name: MIN_ISR, value })
    yield* awaitHealth(cluster)
    const before = (yield* admin.listPartitions()).filter((each) => each.topic === name)
    const pairs = before.map((each) => ({ ...each, replicas: [leader.nodeId, follower.nodeId] }))

    // With two replicas, the other topics keep an in-sync replica on a third broker.
    yield* setMinIsr('1')
    yield* reassign(cluster, pairs)
    yield* run.report(`Broker ${follower.nodeId} stops, and only the leader of "${name}" remains`)
    yield* cluster.shutdown.stop(follower.name)
    yield* run.settle()

    const destroying = { kind: 'destroying', topic: name } as const
    yield* run.report(`Broker ${leader.nodeId}, the only in-sync replica, is killed`, destroying)
    yield* processes.kill(leader.name)
    yield* processes.start(follower.name)

    yield* until(cluster, 'the unclean election', function* () {
      const states = (yield* admin.listPartitions()).filter((each) => each.topic === name)
      const unclean = states.filter((each) => each.leader !== follower.nodeId)
      // The election is rejected until the leader is fenced and the follower unfenced.
      if (unclean.length > 0) yield* attempt(admin.send({ op: 'elect', topic: name, unclean }))
      return unclean.length === 0
    })
    const destroyed = { kind: 'destroyed', topic: name } as const
    yield* run.report(`Broker ${follower.nodeId} is elected from outside the ISR`, destroyed)

    yield* processes.start(leader.name)
    yield* awaitHealth(cluster)
    yield* reassign(cluster, before)
    yield* setMinIsr(spec.configs[MIN_ISR] ?? null)
    return APPLIED
  },
})

function* findReplacementObstacle(
  cluster: ClusterWith<'admin'>,
  node: ClusterNode,
): Steps<string | null> {
  const partitions = yield* cluster.admin.listPartitions()
  const only = partitions.find(({ replicas }) => replicas.every((id) => id === node.nodeId))
  if (only !== undefined) {
    return `${titleOf(node)} has the only replica of ${only.topic}-${only.partition}`
  }

  const voters = cluster.nodes.filter(({ isController }) => isController)
  const isNeeded = node.isController && voters.length < 3
  return isNeeded ? `the other controllers are no majority without ${titleOf(node)}` : null
}

function replaceDisk(
  cluster: Restartable & ClusterWith<'wiping'>,
  run: FaultObserver,
  node: ClusterNode,
  afterStart?: () => Steps,
): Steps {
  return restart(cluster, run, [node], function* ({ name }) {
    cluster.wiping.wipe(name)
    yield* cluster.processes.start(name)
    yield* run.report(`Node ${node.nodeId} starts with an empty disk`)
    if (afterStart !== undefined) yield* afterStart()
  })
}

/** Each step follows from the quorum's state, because the controller may also join by itself. */
function replaceVoter(
  cluster: ClusterWith<'voters'>,
  id: number,
  before: QuorumDescription,
): Steps {
  const { voters } = cluster
  const former = present(
    before.voters.find((each) => each.id === id),
    `voter ${id}`,
  )
  const isNew = (each: QuorumReplica): boolean =>
    each.id === id && each.directoryId !== former.directoryId

  return until(cluster, `controller ${id} to be a voter again`, function* () {
    const quorum = yield* voters.describe()
    if (quorum.voters.some(isNew)) return true

    // The observers also include the disks that earlier replacements have removed.
    const [observer] = quorum.observers.filter(isNew).sort((a, b) => b.lastFetchMs - a.lastFetchMs)
    if (observer === undefined || observer.lastCaughtUpMs < 0) return false

    if (quorum.voters.some((each) => each.id === id)) {
      yield* attempt(voters.remove(id, former.directoryId))
    } else {
      yield* attempt(voters.add(id, observer.directoryId, before.endpoints.get(id) ?? []))
    }
    return false
  })
}

/** Stops these nodes together, starts them with `start`, and lets the clients work again. */
function* restart(
  cluster: Restartable,
  run: FaultObserver,
  nodes: readonly ClusterNode[],
  start: (node: ClusterNode) => Steps,
): Steps {
  yield* awaitHealth(cluster)
  yield* run.report(`The operator stops ${titlesOf(nodes)}`)
  yield* together(nodes.map(({ name }) => cluster.shutdown.stop(name)))

  yield* together(nodes.map(start))
  yield* awaitHealth(cluster)
  yield* run.settle()
}

function restartWith(
  cluster: Restartable & ClusterWith<'releases'>,
  run: FaultObserver,
  node: ClusterNode,
  release: string,
): Steps {
  return restart(cluster, run, [node], function* () {
    yield* cluster.releases.startWith(node.name, release)
    yield* run.report(`Node ${node.nodeId} starts with release ${release}`)
  })
}

function alreadyRuns(release: string): { readonly missed: string } {
  return { missed: `no node is older than ${release}; start the cluster with an older release` }
}

function* add(
  cluster: ClusterWith<'processes' | 'scaling'>,
  run: FaultObserver,
): Steps<ClusterNode> {
  yield* awaitHealth(cluster)
  const added = nodeNamed(cluster, yield* cluster.scaling.add())

  yield* run.report(`Broker ${added.nodeId} joins the cluster`)
  yield* awaitHealth(cluster)
  return added
}

function* remove(cluster: ClusterWith<'scaling'>, run: FaultObserver, broker: ClusterNode): Steps {
  yield* cluster.scaling.remove(broker.name)
  yield* run.report(`Broker ${broker.nodeId} has been drained, and leaves the cluster`)
}

function brokersOf({ nodes }: FaultCluster): readonly ClusterNode[] {
  return nodes.filter(({ isBroker }) => isBroker)
}

function nodeNamed({ nodes }: FaultCluster, name: string): ClusterNode {
  return present(
    nodes.find((node) => node.name === name),
    `node ${name}`,
  )
}

function titleOf({ isBroker, nodeId }: ClusterNode): string {
  return `${isBroker ? 'broker' : 'controller'} ${nodeId}`
}

function titlesOf(nodes: readonly ClusterNode[]): string {
  return nodes.map(titleOf).join(', ')
}
