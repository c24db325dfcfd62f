import type { Client } from '@ottla/client'
import type { Duration } from './duration.ts'
import type { TestNode } from './machine/test-node.ts'

/** The access to the running brokers that topics, groups and faults need. */
export interface TestContext {
  /** How long expectations wait by default. */
  readonly timeout: Duration
  /** Returns the helpers' own client, whose requests are neither recorded nor subject to faults. */
  client(): Promise<Client>
  brokers(): readonly TestNode[]
  broker(id: number): TestNode
}

/** Returns the single outcome of an admin call, or throws its error. */
export function only<Outcome extends { readonly error: Error | undefined }>([outcome]: readonly Outcome[]) {
  if (outcome!.error !== undefined) throw outcome!.error
  return outcome as Extract<Outcome, { readonly error: undefined }>
}
