import type { RegistryClient } from '@ottla/serdes'
import { TopicScan } from '@ottla/streams'
import { SqlError, suggestName } from '../../errors.ts'
import { FormatGuesser } from '../../formats/guess-format.ts'
import type { StatementOf } from '../../syntax/statement.ts'
import { describeTopic } from '../cluster/kafka-cluster.ts'
import type { Session } from '../statements/session.ts'
import type { QuerySink } from './query-sink.ts'

const DATE_MS_MAX = 8.64e15

interface PrintOptions {
  readonly queryId: string
  readonly session: Session
  readonly registry: RegistryClient | undefined
  /** A record can name any schema, whose fields the output would show. */
  readonly mayReadSchema?: (id: number) => Promise<boolean>
  readonly sink: QuerySink
  readonly signal: AbortSignal
}

/** Runs `PRINT` with the user's own Kafka client. */
export async function printTopic(
  statement: StatementOf<'print'>,
  { queryId, session, registry, mayReadSchema, sink, signal }: PrintOptions,
): Promise<void> {
  const { topic, isFromBeginning, interval, limit = Number.POSITIVE_INFINITY } = statement
  const { client } = session.caller
  if ((await describeTopic(client, topic)) === undefined) {
    const names = (await client.admin.topics.list()).map(({ name }) => name)
    throw new SqlError('invalid-topic', `The topic ${topic} does not exist.`, { hint: suggestName(topic, names) })
  }
  const isolationLevel = session.settings.get('ksql.streams.consumer.isolation.level')
  const scan = await TopicScan.open(client, {
    topic,
    from: isFromBeginning ? 'earliest' : 'latest',
    follows: true,
    isolationLevel,
    signal,
  })
  await sink.start({ kind: 'print', queryId, columns: [] })
  if (limit === 0) return
  const guessers = {
    Key: new FormatGuesser(topic, 'key', registry, mayReadSchema),
    Value: new FormatGuesser(topic, 'value', registry, mayReadSchema),
  }
  const shown = new Map<string, string>()
  let readCount = 0
  let printedCount = 0
  for await (const records of scan) {
    for (const { key, value, headers, timestampMs, partition } of records) {
      if (readCount++ % interval !== 0) continue
      const line = `rowtime: ${formatRowTime(timestampMs)}, key: ${await guessers.Key.format(key, headers)}, value: ${await guessers.Value.format(value, headers)}, partition: ${partition}`
      for (const [part, { description }] of Object.entries(guessers)) {
        if (shown.get(part) !== description) await sink.writeLine(`${part} format: ${description}`)
        shown.set(part, description)
      }
      await sink.writeLine(line)
      if (++printedCount >= limit) return
    }
  }
}

function formatRowTime(timestampMs: number): string {
  if (timestampMs < 0 || timestampMs > DATE_MS_MAX) return 'N/A'
  return new Date(timestampMs).toISOString().replaceAll('-', '/').replace('T', ' ').replace('Z', ' Z')
}
