import type { ConsumedRecord } from '@ottla/client'
import { printText } from '../../output/print-text.ts'

/** Formats an event of the `kafka-verifiable-*` tools as JSON, without a newline. */
export function eventLine(name: string, fields: object): string {
  return JSON.stringify({ timestamp: Date.now(), name, ...fields })
}

export function emit(name: string, fields: object = {}): Promise<void> {
  return printText(`${eventLine(name, fields)}\n`)
}

/** Returns the fields of a `record_data` event. */
export function recordData({ key, value, topic, partition, offset }: ConsumedRecord): object {
  const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
  return { key: text(key), value: text(value), topic, partition, offset }
}
