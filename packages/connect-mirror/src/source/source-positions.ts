import type { Client, ConsumedRecord, Consumer, TopicPartition, Verdict } from '@ottla/client'
import { gapOf, isReplaced, onVerdict } from '@ottla/client/parts'
import type { SourceContext, SourcePosition } from '@ottla/connect'
import { checkOnline, TombstoneWatch, withTruncation } from '@ottla/connect/parts'

const INSPECT_EVERY_MS = 15_000

/** How far a source partition has been read. Kafka's MirrorMaker stores only the offset, and ignores the other fields. */
export interface SourcePlace extends TopicPartition {
  readonly sourcePartition: SourcePosition
  topicId: string | undefined
  restoreEpoch: number | undefined
  /** Undefined until the partition has a stored offset or a copied record. */
  nextOffset: number | undefined
  /** The start of the first range without records that has not been checked for lost tombstones. */
  skippedFrom: number | undefined
}

const keyOf = ({ topic, partition }: TopicPartition) => `${topic}-${partition}`

/** Keeps a task's consumer at positions that continue the copied records, and reports the gaps. */
export class SourcePositions {
  readonly #client: Client
  readonly #consumer: Consumer
  readonly #context: SourceContext
  readonly #places: ReadonlyMap<string, SourcePlace>
  readonly #tombstones: TombstoneWatch
  /** The places that need a verdict, with the offset to which the consumer has found their logs truncated. */
  readonly #doubted = new Map<SourcePlace, number | undefined>()
  readonly #storedMs = new Map<SourcePlace, number>()
  readonly #resetsToStart: boolean
  #hasSkipped = false
  #isAssigned = false
  #checkedMetadata: unknown
  #inspectAtMs = 0

  constructor(
    client: Client,
    consumer: Consumer,
    context: SourceContext,
    places: ReadonlyMap<string, SourcePlace>,
    resetsToStart: boolean,
  ) {
    this.#resetsToStart = resetsToStart
    this.#client = client
    this.#consumer = consumer
    this.#context = context
    this.#places = places
    this.#tombstones = new TombstoneWatch(client, context, INSPECT_EVERY_MS)
  }

  async load(): Promise<void> {
    const { offsetOf, notes } = this.#context
    const loads = Array.from(this.#places.values(), async (place) => {
      const [stored, note] = await Promise.all([
        offsetOf(place.sourcePartition),
        notes?.read(`position ${keyOf(place)}`),
      ])
      this.#doubted.set(
        place,
        Number(stored?.offset) < Number(note?.truncatedFrom) ? Number(note!.truncatedTo) : undefined,
      )
      if (stored && note?.timeMs) this.#storedMs.set(place, Number(note.timeMs))
      this.#tombstones.open(place, this.#storedMs.get(place))
      if (!stored) return
      // The stored offset is that of the last record that was copied.
      place.nextOffset = Number(stored.offset) + 1
      place.topicId = stored.topicId as string | undefined
      place.restoreEpoch = Number(stored.restoreEpoch ?? Infinity)
    })
    await Promise.all(loads)
  }

  noteLost(lost: TopicPartition & { readonly truncatedTo: number | undefined }): void {
    this.#doubted.set(this.#places.get(keyOf(lost))!, lost.truncatedTo)
  }

  /** Returns the next records. Those of a doubted partition are read again after its verdict. */
  async poll(timeoutMs: number): Promise<readonly ConsumedRecord[]> {
    if (!this.#isAssigned) await this.#consumer.assign(Array.from(this.#places.values(), nameOf))
    this.#isAssigned = true
    await this.#check()
    await this.#inspect()
    const consumed = await this.#consumer.poll({ timeoutMs })
    const { snapshot } = this.#client.metadata
    for (const place of snapshot === this.#checkedMetadata ? [] : this.#places.values()) {
      if (isReplaced(this.#client, place)) this.#doubted.set(place, this.#doubted.get(place))
      place.topicId ??= snapshot.topic(place.topic)?.id
    }
    this.#checkedMetadata = snapshot
    if (this.#doubted.size === 0) return consumed
    return consumed.filter((record) => !this.#doubted.has(this.#places.get(keyOf(record))!))
  }

  async #check(): Promise<void> {
    while (this.#doubted.size > 0) {
      const doubted = [...this.#doubted]
      const positions = doubted.map(([place]) => {
        const { topicId, restoreEpoch, nextOffset = 0 } = place
        return { ...nameOf(place), offset: nextOffset, topicId, restoreEpoch }
      })
      const options = { signal: this.#context.signal, resetsToStart: this.#resetsToStart }
      const found = await checkOnline(this.#client, positions, options)
      const verdicts = found.map((verdict, at) => withTruncation(verdict, doubted[at]![1]))
      // A task that stops here must find the truncation again, even if the log has grown by then.
      for (const { kind, before, next } of verdicts)
        if (kind === 'truncated')
          await this.#storeNote(this.#places.get(keyOf(before))!, {
            truncatedFrom: before.offset,
            truncatedTo: next.offset,
          })
      // Nothing is lost in a partition of which nothing was copied.
      const copied = verdicts.filter((_, at) => doubted[at]![0].nextOffset !== undefined)
      this.#context.reportGap?.(copied.flatMap((verdict) => gapOf(verdict) ?? []))
      await Promise.all(verdicts.map((verdict, at) => this.#follow(doubted[at]![0], verdict)))
    }
  }

  async #follow(place: SourcePlace, verdict: Verdict): Promise<void> {
    const { next } = verdict
    const isFinal = onVerdict(verdict, {
      continues: () => true,
      partitionsAdded: () => true,
      tombstonesLost: () => true,
      overtaken: () => true,
      truncated: () => true,
      recreated: () => true,
      // The copy's first records may be gone too.
      moved: () => false,
      unknown: () => true,
    })
    const isStarted = place.nextOffset !== undefined || verdict.kind === 'recreated'
    Object.assign(place, { topicId: next.topicId, restoreEpoch: next.restoreEpoch, skippedFrom: undefined })
    if (place.restoreEpoch === Infinity) place.restoreEpoch = undefined
    if (isFinal) this.#doubted.delete(place)
    else this.#doubted.set(place, undefined)
    if (verdict.kind === 'truncated') await this.#storeNote(place)
    if (!isStarted) return
    place.nextOffset = next.offset
    await this.#consumer.seek(nameOf(place), next.offset)
  }

  async #storeNote(place: SourcePlace, truncation = {}): Promise<void> {
    const { notes, logger } = this.#context
    const note = { timeMs: this.#storedMs.get(place) ?? null, ...truncation }
    await notes
      ?.store(`position ${keyOf(place)}`, note)
      .catch((error: unknown) => logger.warn({ error }, 'could not store a note'))
  }

  /** Looks for lost tombstones, and stores when the compacted partitions last had no unread records. */
  async #inspect(): Promise<void> {
    const { platform, reportGap } = this.#context
    const places = [...this.#places.values()]
    const skipping = places.filter(({ skippedFrom }) => skippedFrom !== undefined)
    // After a long stop, the first records show the gap. It must be reported before their offsets are stored.
    const isFirstSkip = skipping.length > 0 && !this.#hasSkipped
    if (platform.clock.monotonicMs() < this.#inspectAtMs && !isFirstSkip) return
    this.#hasSkipped ||= isFirstSkip
    const gaps = await this.#tombstones.findGaps(skipping.map((one) => ({ ...nameOf(one), offset: one.skippedFrom! })))
    reportGap?.(gaps)
    for (const place of skipping) place.skippedFrom = undefined
    this.#inspectAtMs = platform.clock.monotonicMs() + INSPECT_EVERY_MS
    // The consumer's position is after transaction markers, but a partition without a leader may have none.
    const online = places.filter(
      ({ topic, partition }) => (this.#client.metadata.snapshot.partition(topic, partition)?.leader ?? -1) >= 0,
    )
    await this.#tombstones.measure(
      await Promise.all(online.map(async (one) => ({ ...nameOf(one), offset: await this.#consumer.position(one) }))),
    )
    for (const place of online.filter((one) => this.#tombstones.isStale(one, this.#storedMs.get(one)))) {
      this.#storedMs.set(place, this.#tombstones.caughtUpMsOf(place)!)
      void this.#storeNote(place)
    }
  }
}

const nameOf = ({ topic, partition }: TopicPartition) => ({ topic, partition })
