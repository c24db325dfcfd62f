import type { RecordToProcess, RecordToWrite } from './task-host.ts'

/** Builds a dead letter: the failed input record plus error headers, which are named as in Kafka Streams. */
export function deadLetterOf(topic: string, source: RecordToProcess, error: unknown): RecordToWrite {
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error))
  const reasons = {
    exception: name,
    message,
    stacktrace: stack ?? message,
    topic: source.topic,
    partition: String(source.partition),
    offset: String(source.offset),
  }
  const headers = Object.entries(reasons).map(([key, text]) => ({
    key: `__streams.errors.${key}`,
    value: Buffer.from(text),
  }))
  const { key, value, timestamp } = source
  return { topic, partition: undefined, key, value, timestamp, headers: [...source.headers, ...headers] }
}
