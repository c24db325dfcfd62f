import { type Duplex, Readable, type Writable } from 'node:stream'
import type { Consumer } from './consumer/consumer.ts'
import type { CountArrived } from './consumer/deprecated-stream-guesses.ts'
import type { ConsumedRecord } from './consumer/records/consumed-record.ts'
import { ClientError } from './errors.ts'
import type { Producer } from './producer/producer.ts'
import { RecordWriter } from './producer/record-writer.ts'
import type { Topic } from './serde/topic.ts'

/**
 * Returns a consumer's records as a stream in object mode. Streams buffer records, so the consumer cannot know when one
 * is processed: a member of a group needs `autoCommitMarks: true`, and the last stage marks each record. The stream ends when the
 * consumer closes or its signal aborts. If it fails, the consumer's next stream or loop starts at the first unmarked record.
 * The consumer prefetches, so by default the stream itself buffers nothing.
 *
 * @example
 * ```ts
 * import { pipeline } from 'node:stream/promises'
 * import { type Client, createReadStream } from '@ottla/client'
 *
 * declare const client: Client
 * const consumer = client.consumer({ groupId: 'audit', topics: ['orders'], autoCommitMarks: true })
 * await pipeline(createReadStream(consumer), async (records) => {
 *   for await (const record of records) consumer.markProcessed(record)
 * })
 * ```
 */
export function createReadStream<R extends ConsumedRecord<unknown, unknown>>(
  consumer: Consumer<R>,
  {
    highWaterMark = 0,
  }: {
    /** How many records the stream may buffer. Default: 0. */
    readonly highWaterMark?: number
  } = {},
): Readable {
  if (consumer.commitsAutomatically) {
    const reason = 'auto-commit would commit records that are still buffered in the stream'
    throw new ClientError(
      'invalid-argument',
      `createReadStream needs autoCommitMarks: true or enableAutoCommit: false, because ${reason}`,
    )
  }
  const stream = Readable.from(consumer, { highWaterMark })
  // JavaScript callers also pass share consumers, which commit no offsets.
  consumer.beginStream?.(watchArrivals(stream))
  return stream
}

/** The count is exact if the stream is piped straight into one Writable. Other stages may drop, split or hold records. */
function watchArrivals(stream: Readable): CountArrived {
  const targets: Partial<Duplex>[] = []
  let writtenCount = 0
  const pipe = stream.pipe.bind(stream)
  stream.pipe = (target, options) => {
    if (targets.push(target as object) === 1) stream.prependListener('data', () => writtenCount++)
    return pipe(target, options)
  }
  return () => {
    const [target] = targets
    if (targets.some(({ errored, destroyed, writableFinished }) => errored || (destroyed && !writableFinished)))
      return 0
    if (targets.length === 1 && target?.writableObjectMode && target.read === undefined) {
      // The length includes the record that is being written.
      return writtenCount - Math.max(target.writableLength! - 1, 0)
    }
    const mayBuffer = stream.readableHighWaterMark > 0 || stream.destroyed || stream.listenerCount('data') > 0
    return mayBuffer && !stream.readableEnded ? 0 : 'all'
  }
}

/**
 * Returns a stream in object mode that sends the records written to it. It applies back-pressure while `highWaterMark`
 * records are unacknowledged, finishes when all are acknowledged, and fails with the first failed send. The producer
 * stays open.
 *
 * @example
 * ```ts
 * import { pipeline } from 'node:stream/promises'
 * import { type Client, createWriteStream } from '@ottla/client'
 *
 * declare const client: Client
 * await pipeline([{ key: 'ann', value: 'Hello' }], createWriteStream(client.producer(), 'mails'))
 * ```
 */
export function createWriteStream<K, V>(
  producer: Producer,
  topic: Topic<K, V> | string,
  {
    highWaterMark = 1_000,
  }: {
    /** How many records may be unacknowledged before the stream applies back-pressure. Default: 1,000. */
    readonly highWaterMark?: number
  } = {},
): Writable {
  return new RecordWriter(producer, topic as Topic<unknown, unknown>, highWaterMark)
}
