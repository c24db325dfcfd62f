import { type HeaderValue, isBytes, type RecordToSend } from '../../producer/queued-send.ts'
import { copyBytes, copyData } from '../../serde/copy-data.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import type { IHeaders, Message } from '../types/messages.ts'

/** Converts a KafkaJS message to a core record. */
export function recordToSend({ key, value, headers, timestamp }: Message, partition: number): RecordToSend {
  return {
    key: checkedBytes(key),
    value: checkedBytes(value),
    // KafkaJS also accepts a partition as a string.
    partition: Number(partition),
    headers: headers ? headersToSend(headers) : undefined,
    timestampMs: timestamp ? checkedTimestamp(timestamp) : undefined,
  }
}

/** Copies a message that has to wait, because the application may reuse it. A partitioner may need a class instance itself. */
export function copyMessage(message: Message): Message {
  if (message.constructor?.name !== 'Object') return message
  const { key, value, headers } = message
  return {
    ...message,
    ...(key && { key: copyBytes(key) }),
    value: copyBytes(value),
    ...(headers && { headers: copyData({ ...headers }) as IHeaders }),
  }
}

/** Converts headers. An array becomes repeated headers, and an `undefined` value is omitted. */
function headersToSend(headers: IHeaders): { key: string; value: HeaderValue }[] {
  return Object.entries(headers).flatMap(([key, value]) => {
    if (Array.isArray(value)) return value.map((one) => ({ key, value: checkedBytes(one) }))
    return value === undefined ? [] : [{ key, value: checkedBytes(value) }]
  })
}

/** KafkaJS rejects other types with the `TypeError` of `Buffer.byteLength`. */
function checkedBytes<Value>(value: Value): Value {
  if (value == null || typeof value === 'string' || isBytes(value)) return value
  Buffer.byteLength(value as never)
  throw new KafkaJSNonRetriableError(`Invalid ${value.constructor.name} in a message, expected a string or a Buffer`)
}

function checkedTimestamp(timestamp: string): number {
  const timestampMs = Number(timestamp)
  if (Number.isFinite(timestampMs)) return timestampMs
  throw new KafkaJSNonRetriableError(`Invalid timestamp, expected milliseconds since 1970 received ${timestamp}`)
}
