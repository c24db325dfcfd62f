import type { TopicPartition } from '@ottla/client'
import { partitionKey } from '@ottla/client/parts'
import { HELD_PREFIX, type InputTimes, minOf } from '../../runtime/event-time.ts'
import type { Lineage } from '../pipeline-graph.ts'
import { ArrivalTimes } from './arrival-times.ts'
import type { PartitionSample, ProgressSample } from './progress-sample.ts'
import { QuietInput } from './quiet-input.ts'
import type { TimePaths } from './time-graph.ts'

/** The claim that later records are not older than `time`, apart from the disorder within their source partitions. */
export interface Watermark {
  readonly time: number
  /** The partition that is furthest behind. Undefined if all sources are idle, or if nothing is known yet. */
  readonly heldBy?: TopicPartition | undefined
}

export type TaskWatermark = Watermark & InputTimes

type Input = Pick<PartitionSample, 'reader' | 'topic' | 'partition'>

const inputKey = (input: Input) => `${input.reader ?? ''} ${partitionKey(input)}`

/** A watermark of a topic with known writers, which holds for the records from the given offset of each partition. */
interface Mark extends Watermark {
  readonly offsets: readonly number[]
}

/** How long the end offset of a source partition has been unchanged. */
interface Silence {
  readonly endOffset: number
  readonly lengthMs: number
  readonly wasShortened?: boolean
}

const UNKNOWN: Watermark = { time: -1 }
/** With more marks of a topic, every second one is dropped, which only makes the watermark advance in larger steps. */
const MARKS_MAX = 128
/** A longer gap between two samples counts only as this much idle time, because producers may have been cut off too. */
const GAP_MS_MAX = 3000

/** Derives the watermarks of one subtopology's tasks from samples. See docs/internals/watermarks.md. */
export class WatermarkTracker {
  readonly paths: TimePaths
  readonly #idleTimeoutMs: number
  #silences = new Map<string, Silence>()
  #sources = new Map<string, Watermark>()
  /** The marks of each topic, oldest first. */
  readonly #marks = new Map<string, Mark[]>()
  #ownTopics: ReadonlySet<string> | undefined
  #stepTopics: (readonly [step: string, topics: ReadonlySet<string>])[] = []
  #isOrdered = false
  #sampledMs = 0
  readonly #quiet: QuietInput | undefined
  readonly #arrivals: ArrivalTimes | undefined
  /** The largest time that this application had committed for a source in the previous sample. */
  #newest = -1

  constructor(paths: TimePaths, idleTimeoutMs: number, changesTime = false, quietMs?: number) {
    if (quietMs !== undefined) this.#quiet = new QuietInput(quietMs)
    if (changesTime) this.#arrivals = new ArrivalTimes()
    this.paths = paths
    this.#idleTimeoutMs = idleTimeoutMs
  }

  update(sample: ProgressSample): void {
    const { own, steps, writers, origins, earlierOrigins, isAwaited } = this.paths
    const inputs = sample.inputsOf([own, ...writers.values()].flat())
    this.#updateSources(sample.inputsOf([...origins, ...earlierOrigins]), sample)
    for (const [topic, lineage] of writers) {
      const feeders = sample.inputsOf(lineage).map((feeder) => this.#outputOf(feeder, lineage))
      const partitions = inputs.filter((input) => input.topic === topic)
      const offsets: number[] = []
      for (const { partition, endOffset } of partitions) offsets[partition] = endOffset
      const written = lineage.length === 0 ? { time: Number.POSITIVE_INFINITY } : slowestOf(feeders)
      this.#addMark(topic, { ...written, offsets }, partitions)
    }
    const topicsOf = (lineage: Lineage) => new Set(sample.inputsOf(lineage).map(({ topic }) => topic))
    this.#ownTopics = topicsOf(own)
    // The results that a step holds can return to its task through a repartition topic. It must not wait for that topic.
    if (isAwaited) this.#stepTopics = [...steps].map(([name, lineage]) => [name, topicsOf(lineage)])
    this.#isOrdered =
      !this.paths.hasTimedWriters && [...writers.values()].every((lineage) => sample.inputsOf(lineage).length === 1)
  }

  /** Returns the watermark of a task that has processed its inputs up to these offsets. */
  watermarkAt(inputs: readonly (TopicPartition & { readonly offset: number })[]): TaskWatermark {
    const own = inputs.filter(({ topic }) => this.#ownTopics?.has(topic))
    if (own.length === 0) return UNKNOWN
    // Records that come from one partition on one path keep their order.
    if (own.length === 1 && this.#isOrdered && !this.paths.isAwaited) return { time: Number.POSITIVE_INFINITY }
    const watermarks = own.map((input) => this.#inputAt(input, input.offset))
    const timeOf = (topics: ReadonlySet<string>) =>
      slowestOf(watermarks.filter((_, index) => topics.has(own[index]!.topic))).time
    return {
      ...slowestOf(watermarks),
      steps: new Map(this.#stepTopics.map(([name, topics]) => [name, timeOf(topics)])),
    }
  }

  #updateSources(sources: readonly PartitionSample[], sample: ProgressSample): void {
    const { atMs, hasReconnected = false } = sample
    const elapsedMs = atMs - this.#sampledMs
    const hasGrown = (source: PartitionSample) =>
      this.#silences.get(partitionKey(source))?.endOffset !== source.endOffset
    // After a pause of all producers, they may not resume at the same moment. So each gets the full timeout again.
    const wasSilent = [...this.#silences.values()].every(({ lengthMs }) => lengthMs >= this.#idleTimeoutMs)
    const hasResumed = wasSilent && sources.some(hasGrown)
    this.#sampledMs = atMs
    this.#silences = new Map(
      sources.map((source) => {
        const key = partitionKey(source)
        const isOver = hasResumed || hasGrown(source)
        return [
          key,
          isOver
            ? { endOffset: source.endOffset, lengthMs: 0 }
            : this.#extend(this.#silences.get(key)!, elapsedMs, hasReconnected),
        ]
      }),
    )
    // An idle partition counts as the newest one, rather than as infinite, so that the claim is limited to this sample.
    // Earlier applications do not count, because they may take their times from another field.
    const newest = sources
      .filter(({ reader }) => reader === undefined)
      .reduce((time, { partitionTime }) => Math.max(time, partitionTime), -1)
    // An application that has had no record yet may be waiting for old ones.
    const quietTime = newest < 0 ? undefined : this.#quiet?.update(sources, sample)
    this.#sources = new Map(
      sources.map((source) => {
        const { reader, topic, partition, partitionTime, committedOffset, endOffset } = source
        const key = inputKey(source)
        const arrival = reader === undefined ? undefined : this.#arrivals?.update(key, source, this.#newest)
        const time = Math.min(partitionTime, arrival ?? partitionTime)
        const place = partitionKey({ topic, partition })
        const isIdle = committedOffset >= endOffset && this.#silences.get(place)!.lengthMs >= this.#idleTimeoutMs
        if (quietTime !== undefined) return [key, { time: Math.max(newest, quietTime) }]
        return [key, isIdle ? { time: newest } : { time, heldBy: { topic, partition } }]
      }),
    )
    this.#newest = newest
  }

  /**
   * Producers need time to reconnect after an outage. Slow samples also leave gaps, so producers get that time only once,
   * unless this client had to reconnect too.
   */
  #extend(silence: Silence, elapsedMs: number, hasReconnected: boolean): Silence {
    const lengthMs = silence.lengthMs + Math.min(elapsedMs, GAP_MS_MAX)
    const limitMs = Math.max(0, this.#idleTimeoutMs - GAP_MS_MAX)
    const isOutage = elapsedMs > GAP_MS_MAX && (hasReconnected || !silence.wasShortened)
    const mayShorten = isOutage && silence.lengthMs < this.#idleTimeoutMs
    return mayShorten && lengthMs > limitMs
      ? { ...silence, lengthMs: limitMs, wasShortened: true }
      : { ...silence, lengthMs }
  }

  #inputAt(input: Input, offset: number): Watermark {
    const { topic, partition } = input
    const [marks, asSource] = [this.#marks.get(topic), this.#sources.get(inputKey(input))]
    if (marks === undefined) return asSource ?? UNKNOWN
    const passed = marks.findLast(({ offsets }) => offset >= (offsets[partition] ?? 0)) ?? UNKNOWN
    const marked = passed.time < marks.at(-1)!.time ? { time: passed.time, heldBy: { topic, partition } } : passed
    // A topic between two applications is a source too, because other producers may write to it.
    return asSource === undefined ? marked : slowestOf([asSource, marked])
  }

  /** Returns the watermark of what a task will write because of one input partition, judging by its last commit. */
  #outputOf(feeder: PartitionSample, lineage: Lineage): Watermark {
    const { topic, partition, processorMetadata: metadata } = feeder
    const input = this.#inputAt(feeder, feeder.committedOffset)
    const held = minOf(lineage, ({ name }) => metadata.get(HELD_PREFIX + name))
    return held >= input.time ? input : { time: held, heldBy: { topic, partition } }
  }

  #addMark(topic: string, mark: Mark, partitions: readonly PartitionSample[]): void {
    const marks = [...(this.#marks.get(topic) ?? []), mark]
    const isCommitted = ({ offsets }: Mark) =>
      partitions.every((one) => one.committedOffset >= (offsets[one.partition] ?? 0))
    const needed = marks.slice(Math.max(0, marks.findLastIndex(isCommitted)))
    this.#marks.set(topic, needed.length > MARKS_MAX ? needed.filter((_, index) => index % 2 === 0) : needed)
  }
}

function slowestOf(watermarks: readonly Watermark[]): Watermark {
  return watermarks.reduce(
    (slowest, one) => (one.time < slowest.time || (one.time === slowest.time && one.heldBy) ? one : slowest),
    watermarks[0] ?? UNKNOWN,
  )
}
