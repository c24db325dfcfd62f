/**
 * Buffers the records of a push-based consumer, so that a driver can serve them through polls. Records count as
 * consumed only once they are polled.
 */
export class Membership {
  #assignment = []
  #waiting = []
  #newest = new Map()
  #error

  assign(places) {
    this.#assignment = places
  }

  /** Buffers a record. `message` is the client's own object for it, which some clients need in order to commit. */
  take(record, message) {
    this.#waiting.push({ record, message })
  }

  fail(error) {
    this.#error = error
  }

  /** Returns the records received since the last poll. Throws if the member has failed. */
  poll() {
    if (this.#error !== undefined) throw this.#error
    const given = this.#waiting.splice(0)
    for (const one of given) this.#newest.set(nameOf(one.record), one)
    return { assignment: this.#assignment, records: given.map(({ record }) => record) }
  }

  /** Returns the next offset of each owned partition that the member has read from. */
  positions() {
    return this.#owned().map(({ record: { topic, partition, offset } }) => ({ topic, partition, offset: offset + 1 }))
  }

  /** Returns the member's positions as pairs of a topic and its partitions. */
  positionsByTopic() {
    const topics = new Map()
    for (const { topic, ...place } of this.positions()) topics.set(topic, [...(topics.get(topic) ?? []), place])
    return [...topics]
  }

  /** Returns the last polled message of each assigned partition. */
  newestMessages() {
    return this.#owned().map(({ message }) => message)
  }

  #owned() {
    return this.#assignment.map((place) => this.#newest.get(nameOf(place))).filter((one) => one !== undefined)
  }
}

function nameOf({ topic, partition }) {
  return `${topic} ${partition}`
}
