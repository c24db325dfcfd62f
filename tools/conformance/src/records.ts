import assert from 'node:assert/strict'
import { randomOf } from '@ottla/rig'
import type { ForeignClient, IncomingRecord, OutgoingRecord } from './foreign-client.ts'

/**
 * The first record's timestamp, 14 November 2023. It is far from now, so that a client- or broker-generated time stands
 * out.
 */
export const firstTimestamp = 1_700_000_000_000

/** Delays retention, so that topics with default settings keep these old records. */
export const keepingOldRecords = { 'log.initial.task.delay.ms': '86400000' } as const

/**
 * Broker settings for scenarios. They keep old records, and speed up groups with no initial rebalance delay and two
 * heartbeats per second.
 */
export const stageSettings = {
  ...keepingOldRecords,
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
} as const

/**
 * Generates compressible records of varied length with non-ASCII text, determined by `seed`. Omits features that the
 * client cannot write.
 */
export function someRecords(
  client: ForeignClient,
  count: number,
  options: { seed?: number; partition?: number } = {},
): OutgoingRecord[] {
  const { seed = 1, partition = 0 } = options
  const random = randomOf(seed)
  return Array.from({ length: count }, (_, index) => {
    const record: OutgoingRecord = {
      partition,
      key: Buffer.from(`key-${seed}-${index % 17}`),
      value: isBinaryTurn(client, index) ? randomBytes(random, 1 + (index % 300)) : Buffer.from(prose(random, index)),
      headers: [],
    }
    if (client.lacks('timestamps') === undefined) record.timestamp = firstTimestamp + index * 1_000
    return record
  })
}

/** Asserts equal order and bytes, and equal timestamps if they were specified. */
export function assertSameRecords(
  found: readonly IncomingRecord[],
  expected: readonly OutgoingRecord[],
  what: string,
): void {
  assert.equal(found.length, expected.length, `${what}: ${found.length} records of ${expected.length}`)
  for (const [index, wanted] of expected.entries()) {
    const { offset, ...record } = found[index]!
    if (sameRecord(record, wanted)) continue
    assert.fail(`${what}: offset ${offset} is ${describe(record)} and should be ${describe(wanted)}`)
  }
}

export function sameRecord(found: OutgoingRecord, wanted: OutgoingRecord): boolean {
  return (
    found.partition === wanted.partition &&
    sameBytes(found.key, wanted.key) &&
    sameBytes(found.value, wanted.value) &&
    found.headers.length === wanted.headers.length &&
    found.headers.every(([name, value], index) => {
      const [wantedName, wantedValue] = wanted.headers[index]!
      return name === wantedName && sameBytes(value, wantedValue)
    }) &&
    (wanted.timestamp === undefined || wanted.timestamp === found.timestamp)
  )
}

function sameBytes(a: Buffer | null, b: Buffer | null): boolean {
  return a === null || b === null ? a === b : a.equals(b)
}

export function describe(record: OutgoingRecord): string {
  const bytes = (value: Buffer | null) => {
    if (value === null) return 'null'
    return value.length > 60
      ? `${JSON.stringify(value.toString().slice(0, 50))}… (${value.length} bytes)`
      : JSON.stringify(value.toString())
  }
  const headers = record.headers.map(([name, value]) => `${name}=${bytes(value)}`).join(', ')
  return `{partition ${record.partition}, key ${bytes(record.key)}, value ${bytes(record.value)}, headers [${headers}], timestamp ${record.timestamp ?? 'any'}}`
}

function isBinaryTurn(client: ForeignClient, index: number): boolean {
  return index % 4 === 3 && client.lacks('binary') === undefined
}

const words = [
  'tide',
  'ottla',
  'журнал',
  'offset',
  '世界',
  'leader',
  'segment',
  'épine',
  'batch',
  'queue',
  '🌊',
  'fetch',
]

function prose(random: () => number, index: number): string {
  const count = 1 + (index % 40)
  return Array.from({ length: count }, () => words[Math.floor(random() * words.length)]).join(' ')
}

function randomBytes(random: () => number, size: number): Buffer {
  return Buffer.from(Array.from({ length: size }, () => Math.floor(random() * 256)))
}
