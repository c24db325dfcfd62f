import type { TopicPartition } from '@ottla/client'
import type { Platform } from '@ottla/platform'
import type { ApplicationsPlan, MemberPlan } from './applications-plan.ts'
import type { Order } from './handling-ledger.ts'

export const BROKER = 'broker:9092'

/** The error that the workload makes a handler throw. */
export class InjectedFailure extends Error {}

/** The calls of an open transaction. */
export interface Billing {
  send(value: string): Promise<unknown>
  sendOffsets(): Promise<unknown>
}

/** Commits a transaction if `fill` returns, and aborts it otherwise. */
export type Transact = (fill: (billing: Billing) => Promise<void>) => Promise<void>

/** The services that an application needs from the process that runs it. */
export interface ApplicationHost {
  readonly name: string
  readonly platform: Platform
  readonly plan: ApplicationsPlan
  readonly own: MemberPlan
  handle(orders: readonly Order[], transact?: Transact): Promise<void>
  /** Marks a point at which an event may happen. */
  step(): void
  /** Reports that the next records of these partitions, or of all, may have any offset. */
  onMoved(partitions?: readonly TopicPartition[]): void
  /** Calls `consume`, and again after each error of a handler if the member's plan says so. */
  keepConsuming(consume: () => Promise<void>): Promise<void>
  /** Ends the process without closing anything, after a transaction with an unknown outcome. */
  crash(cause: unknown): Promise<never>
}

/** A service that is written with one of the client's APIs, as the manual recommends. */
export interface Application {
  /** Settles when the application has stopped consuming. */
  readonly consuming: Promise<void>
  close(): Promise<void>
  abort?(): void
  /** Returns the function that resumes, or `undefined` if pausing is not possible yet. */
  pause?(): (() => void) | undefined
  /** Returns false if the partition is not assigned. */
  seek?(partition: TopicPartition, offset: number): boolean
}
