import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Admin, Client, Outcome } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'

/** A check of Ottla's admin client that must pass against any broker. `run` throws on failure. */
export interface AdminCheck {
  readonly name: string
  run(admin: Admin, client: Client): Promise<void>
}

/** Returns a unique resource name. */
export function freshName(kind: string): string {
  return `${kind}-${randomUUID()}`
}

/** Returns each outcome's error name, or `ok`. */
export function errorsOf(outcomes: readonly Outcome<object>[]): string[] {
  return outcomes.map(({ error }) => error?.errorName ?? 'ok')
}

/** Polls until the result is as expected, because brokers apply changes shortly after the controller. */
export async function soon<T>(look: () => Promise<T>, expected: T): Promise<void> {
  for (let attempt = 0; attempt < 50; attempt += 1) {
    try {
      assert.deepEqual(await look(), expected)
      return
    } catch {
      await delay(100)
    }
  }
  assert.deepEqual(await look(), expected)
}

/** Returns a skip reason if the broker does not support the request, or `undefined` for a real failure. */
export function reasonNotHere(error: unknown): string | undefined {
  if (error instanceof ConnectionError && error.kind === 'unsupported-version') return error.message
  if (error instanceof KafkaError && error.errorName === 'SECURITY_DISABLED') return error.message
  return undefined
}
