import { HttpError } from '@ottla/http-server'
import { estimateRecords, isDeadLetter, replayDeadLetters, summarizeDeadLetters } from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'
import { z } from 'zod'
import { requireChangeable, requireNoSecrets } from '../service-topic-guard.ts'
import { type CallContext, call, name, whole } from './call.ts'

/** The console reads the whole topic while the browser waits, so it leaves larger topics to the CLI. */
const RECORDS_MAX = 1_000_000

/** The dead letter topics that are being replayed, each as `clusterId/topic`. Two replays at once would write duplicates. */
const replaying = new Set<string>()

/** Sink connectors add no failure headers by default, so their dead letter topics are recognized by name. */
const DEAD_LETTER_NAME = /(^|[._-])(dlq|dlt|dead|deadletters?(queue)?)($|[._-])/i

export const deadLetterReads = {
  /** Guesses whether a topic contains dead letters, from its name or from one of the last messages of one partition. */
  'has-dead-letters': call({ topic: name }, async ({ client, watch }, { topic }) => {
    if (DEAD_LETTER_NAME.test(topic)) return { hasDeadLetters: true }
    const { partitions = [] } = (await watch.current()).topics.get(topic) ?? {}
    const filled = partitions.find(({ start = 0, end = 0 }) => start < end)
    if (filled === undefined) return { hasDeadLetters: false }
    const { partition, start = 0, end = 0 } = filled
    // The last offset may be a transaction marker.
    const range = { topic, partition, from: Math.max(start, end - 2), until: end, maxBytes: 1 }
    try {
      for await (const record of client.read(range)) return { hasDeadLetters: isDeadLetter(record) }
    } catch (error) {
      // The user may be allowed to describe the topic but not to read it.
      if (!(error instanceof KafkaError)) throw error
    }
    return { hasDeadLetters: false }
  }),

  'dead-letters': call({ topic: name }, async (context, { topic }) => {
    const { client, masks, ended } = context
    await requireNoSecrets(context, topic)
    const metadata = await client.topic(topic, { fresh: true, allowAutoTopicCreation: false })
    if ((await estimateRecords(client.admin, metadata)) > RECORDS_MAX) {
      throw new HttpError(413, `${topic} has more than ${RECORDS_MAX} messages; use ottla dead-letters`)
    }
    const summary = await summarizeDeadLetters(client, topic, ended)
    // An error message may quote the record, including its masked fields.
    const isMasked = (source: string | null) => masks.fieldsOf(topic).size + masks.fieldsOf(source ?? topic).size > 0
    const sources = summary.sources.map((one) => (isMasked(one.source) ? { ...one, lastError: undefined } : one))
    return { ...summary, sources }
  }),
}

/** Throws if the target topic would show a field that is masked in the dead letter topic. */
function requireSameMasks({ masks }: CallContext, topic: string, target: string): void {
  const kept = masks.fieldsOf(target)
  if ([...masks.fieldsOf(topic)].some((field) => !kept.has(field))) {
    throw new HttpError(403, `${topic} has masked fields that would be visible in ${target}`)
  }
}

export const deadLetterChanges = {
  /** Replays the dead letters up to the offsets of the preview, so that the user gets what they saw. */
  'replay-dead-letters': call(
    {
      topic: name,
      ends: z.array(whole),
      sources: z.array(name.nullable()).min(1).max(1_000),
      to: name.optional(),
      isRepeat: z.boolean().optional(),
      isSkippingRejected: z.boolean().optional(),
    },
    async (context, replay) => {
      const { topic, sources, to } = replay
      // A replay copies records, and so would move secrets to a topic that anyone may read.
      await requireNoSecrets(context, topic)
      for (const target of new Set(sources.map((source) => to ?? source ?? topic))) {
        requireSameMasks(context, topic, target)
        await requireChangeable(context.client, target)
      }
      const key = `${(await context.watch.current()).clusterId}/${topic}`
      if (replaying.has(key)) throw new HttpError(409, `The dead letters of ${topic} are already being replayed`)
      replaying.add(key)
      try {
        let rejected: { count: number; first: string } | undefined
        const skip = (description: string) => {
          rejected ??= { count: 0, first: description }
          rejected.count += 1
        }
        const onRejected = replay.isSkippingRejected ? skip : undefined
        const count = await replayDeadLetters(context.client, { ...replay, onRejected }, context.ended)
        return { count, rejected }
      } finally {
        replaying.delete(key)
      }
    },
  ),
}
