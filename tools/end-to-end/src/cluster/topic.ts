import { setTimeout as delay } from 'node:timers/promises'
import { type Client, type ClientOptions, connect, recoveryOf } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import { readLoadValue } from '../load/load-record.ts'

export const TOPIC = 'load'
export const PARTITIONS: readonly number[] = [0, 1, 2]
export const TRANSACTIONAL_ID = 'transactional'
export const GROUP = 'classic-group'

/** The time within which a repaired cluster must respond, even on a busy machine. */
export const PATIENCE_MS = 120_000

/** Connects with short timeouts, so that the client abandons an unresponsive broker before the fault ends. */
export function connectTo(bootstrapServers: string, options: ClientOptions = {}): Promise<Client> {
  const timeouts = { requestTimeoutMs: 5_000, connectTimeoutMs: 2_000, retryTimeoutMs: PATIENCE_MS }
  return connect({ logger: false, bootstrapServers, ...timeouts, enableMetricsPush: false, ...options })
}

/** Returns a value's writer and number. Throws if the value is corrupt. */
export function idIn(value: Uint8Array | null): string {
  const { producer, number } = readLoadValue(Buffer.from(value ?? []).toString())
  return `${producer} ${number}`
}

/** Waits until a condition holds, ignoring retriable errors. */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + PATIENCE_MS
  let cause: unknown
  while (performance.now() < deadlineMs) {
    try {
      if (await holds()) return
    } catch (error) {
      if (recoveryOf(error) !== 'retriable') throw error
      cause = error
    }
    await delay(100)
  }
  throw new Error(`timed out after ${PATIENCE_MS / 1000} s: ${what}`, { cause })
}

/** Returns the name under which an error is counted in the report. */
export function errorKindOf(error: unknown): string {
  if (error instanceof KafkaError) return error.errorName
  if (error instanceof ConnectionError) return `connection ${error.kind}`
  if (!(error instanceof Error)) return String(error)
  return error.cause === undefined ? error.message : errorKindOf(error.cause)
}
