import type { HeaderValue, RecordToSend } from '../../producer/queued-send.ts'
import type { IHeaders, Message } from '../types/messages.ts'

/** A message in the form of the client's core. */
export function recordToSend({ key, value, headers, timestamp }: Message, partition: number): RecordToSend {
  return {
    key,
    value,
    // KafkaJS also accepts a partition as a string.
    partition: Number(partition),
    headers: headers ? headersToSend(headers) : undefined,
    timestampMs: timestamp ? Number(timestamp) : undefined,
  }
}

/** A list stands for several headers of that name; one without a value is left out. */
function headersToSend(headers: IHeaders): { key: string; value: HeaderValue }[] {
  return Object.entries(headers).flatMap(([key, value]) => {
    if (Array.isArray(value)) return value.map((one) => ({ key, value: one }))
    return value === undefined ? [] : [{ key, value }]
  })
}
