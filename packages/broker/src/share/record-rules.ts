import type { RecordView } from '@ottla/protocol/record'
import type { ShareGroupConfig } from '../coordinator/share-group-config.ts'

/** The header with a delivery delay: milliseconds after the record's timestamp, as a decimal string. */
export const DELAY_HEADER = 'ottla.delay.ms'
/** The header with a delivery time: milliseconds since 1970, as a decimal string. It overrides the delay. */
export const DELIVER_AT_HEADER = 'ottla.deliver.at.ms'

const DIGITS_MAX = 15
const ZERO = 0x30

type Settings = Pick<ShareGroupConfig, 'delayMs' | 'readsDelayHeaders' | 'priorityKeyPrefixes'>

/** Computes each record's due time and priority from a group's settings. */
export class RecordRules {
  readonly #settings: Settings
  readonly #prefixes: readonly Uint8Array[]

  constructor(settings: Settings) {
    const encoder = new TextEncoder()
    this.#settings = settings
    this.#prefixes = settings.priorityKeyPrefixes.map((prefix) => encoder.encode(prefix))
  }

  /** Priorities are numbered from 0, the highest. */
  get lowestPriority(): number {
    return this.#prefixes.length
  }

  /** Whether the given settings would produce the same rules. */
  follows(other: Settings): boolean {
    const own = this.#settings
    if (own === other) return true
    const hasSameDelay = own.delayMs === other.delayMs && own.readsDelayHeaders === other.readsDelayHeaders
    return hasSameDelay && own.priorityKeyPrefixes.join() === other.priorityKeyPrefixes.join()
  }

  /** Returns the record's due time, or 0 if it has no delay. A non-numeric header is ignored. */
  dueMsOf(record: RecordView): number {
    let { delayMs } = this.#settings
    if (this.#settings.readsDelayHeaders) {
      for (const { key, value } of record.headers) {
        const number = key === DELIVER_AT_HEADER || key === DELAY_HEADER ? decimalOf(value) : undefined
        if (number === undefined) continue
        if (key === DELIVER_AT_HEADER) return number
        delayMs = number
      }
    }
    return delayMs === 0 ? 0 : record.timestamp + delayMs
  }

  priorityOf(record: RecordView): number {
    const key = this.#prefixes.length === 0 ? null : record.key
    const index = key === null ? -1 : this.#prefixes.findIndex((prefix) => prefix.every((byte, at) => key[at] === byte))
    return index === -1 ? this.lowestPriority : index
  }
}

function decimalOf(bytes: Uint8Array | null): number | undefined {
  if (bytes === null || bytes.length === 0 || bytes.length > DIGITS_MAX) return undefined
  let number = 0
  for (const byte of bytes) {
    if (byte < ZERO || byte > ZERO + 9) return undefined
    number = number * 10 + byte - ZERO
  }
  return number
}
