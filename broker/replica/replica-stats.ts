/** The counters of Kafka's BrokerTopicMetrics. Requests count once per partition, as in Kafka. */
export interface TopicCounters {
  messagesIn: number
  bytesIn: number
  /** Record bytes sent to consumers. */
  bytesOut: number
  produceRequests: number
  failedProduceRequests: number
  fetchRequests: number
}

/** A broker's traffic and ISR changes since it started. */
export class ReplicaStats {
  replicationBytesIn = 0
  replicationBytesOut = 0
  isrShrinks = 0
  isrExpands = 0
  readonly #topics = new Map<string, TopicCounters>()
  /** Keeps the totals from decreasing when a topic is deleted. */
  readonly #deleted = zeroCounters()

  /** The live counters of an existing topic. */
  topic(name: string): TopicCounters {
    let counters = this.#topics.get(name)
    if (counters === undefined) {
      counters = zeroCounters()
      this.#topics.set(name, counters)
    }
    return counters
  }

  get topicNames(): Iterable<string> {
    return this.#topics.keys()
  }

  /** The sums over all topics, including deleted ones. */
  totals(): TopicCounters {
    const totals = { ...this.#deleted }
    for (const counters of this.#topics.values()) addTo(totals, counters)
    return totals
  }

  /** Counts the records of one partition in a Fetch or ShareFetch response. */
  countSent(topic: string, bytes: number, isFollower: boolean): void {
    if (isFollower) this.replicationBytesOut += bytes
    else if (bytes > 0) this.topic(topic).bytesOut += bytes
  }

  removeTopic(name: string): void {
    addTo(this.#deleted, this.topic(name))
    this.#topics.delete(name)
  }
}

function zeroCounters(): TopicCounters {
  return {
    messagesIn: 0,
    bytesIn: 0,
    bytesOut: 0,
    produceRequests: 0,
    failedProduceRequests: 0,
    fetchRequests: 0,
  }
}

function addTo(sums: TopicCounters, counters: TopicCounters): void {
  for (const name of Object.keys(sums) as (keyof TopicCounters)[]) sums[name] += counters[name]
}
