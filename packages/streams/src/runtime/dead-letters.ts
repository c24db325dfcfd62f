import type { RecordHeader } from '@ottla/protocol/record'
import type { RecordToProcess, RecordToWrite } from './task-host.ts'
import { createTimeHeader } from './time-header.ts'

const PREFIX = '__streams.errors.'

/** The reasons why a replay of a dead letter would count its record twice, or would not repeat what has failed. */
export const unreplayable = {
  delayed: 'the step failed on an update that a cache, a buffer or a window had delayed',
  withoutInput: 'the step failed without an input record, in a punctuation, a timer or at the close of a window',
  kept: 'the record has changed a store or written a result, which was kept',
  replaced: 'the value is from untimelyRecordHandler, and is not that of the input record',
} as const

/** Builds a dead letter: the failed input record plus error headers, which are named as in Kafka Streams. */
export function deadLetterOf(topic: string, source: RecordToProcess | undefined, error: unknown): RecordToWrite {
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error))
  const reasons = {
    exception: name,
    message,
    stacktrace: stack ?? message,
    ...(source && { topic: source.topic, partition: String(source.partition), offset: String(source.offset) }),
  }
  const headers = Object.entries(reasons).map(([key, text]) => errorHeader(key, text))
  const { key = null, value = null, timestamp, headers: own = [] } = source ?? {}
  return { topic, partition: undefined, key, value, timestamp, headers: [...own, ...headers] }
}

/**
 * Gives a letter the time of writing, because a topic might reject the timestamp of an untimely record, or delete the
 * record at once. The header keeps that timestamp for a replay. It is the one from before any timestamp extractor, which
 * the replayed record passes again. A record without one gets `extractedMs`.
 */
export function moveTimeToHeader(letter: RecordToWrite, extractedMs: number): RecordToWrite {
  const { timestamp = -1, headers } = letter
  const timeMs = Math.floor(timestamp >= 0 ? timestamp : extractedMs)
  const isValid = Number.isSafeInteger(timeMs) && timeMs >= 0
  return { ...letter, timestamp: undefined, headers: isValid ? [...headers, createTimeHeader(timeMs)] : headers }
}

/** Adds the header that keeps `ottla dead-letters replay` from sending a dead letter. */
export function markUnreplayable(letter: RecordToWrite, reason: string): RecordToWrite {
  return { ...letter, headers: [...letter.headers, errorHeader('unreplayable', reason)] }
}

/** Adds the names of the steps that have skipped a late record, or failed without an input record. */
export function withSteps(letter: RecordToWrite, steps: Iterable<string>): RecordToWrite {
  return { ...letter, headers: [...letter.headers, errorHeader('steps', [...steps].join(','))] }
}

function errorHeader(name: string, text: string): RecordHeader {
  return { key: PREFIX + name, value: Buffer.from(text) }
}
