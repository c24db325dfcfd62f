import type { Clock, LogFields, Logger } from '@ottla/platform'
import type { Producer } from '../../producer/producer.ts'
import type { CallRunner } from '../../user-code/call-runner.ts'
import type { FailurePolicy } from '../../user-code/failure-policy.ts'
import type { HandlerWatch } from '../../user-code/handler-watch.ts'
import type { OwnCaller } from '../callbacks/own-caller.ts'
import type { MaybeTaken, SliceSink, Taken } from '../fetch/record-source.ts'
import type { SendRecord } from '../records/dead-letters.ts'
import type { RunTransactions } from './run-transactions.ts'

/** The handlers of a `run`, as their consumer sees them. */
export type ActiveHandlers = Pick<CallRunner<Taken<unknown>>, 'calls' | 'findBusySinceMs' | 'listItems'>

/** The consumer operations that `runHandlers` needs. */
export interface RunReader<R = unknown, B = unknown> {
  readonly watch: HandlerWatch
  readonly clock: Clock
  readonly logger: Logger | undefined
  /** `max.poll.interval.ms`, if the consumer is a member of a group. */
  readonly handlingMsMax: number | undefined
  /** Joins the group if the consumer has not started yet. */
  start(): void
  /** Whether the consumer is closing or its signal has aborted. */
  isEnding(): boolean
  /** Whether the consumer has a failure that `next` has not yet reported or recovered from. */
  hasFailure(): boolean
  takeRecord(): MaybeTaken<R>
  takeBatch(): MaybeTaken<B>
  takeSlice(sink: SliceSink): boolean | Promise<unknown>
  /** Waits until `take` returns an item. Resolves with `undefined` when the consumer ends or the deadline passes. */
  next<Item>(take: () => Item | undefined | Promise<Item | undefined>, deadlineMs?: number): Promise<Item | undefined>
  /** Sets the function that is called at a rebalance, a seek, a failure of the consumer and its end. */
  onInterrupted(listener: (() => void) | undefined): void
  /** Lets a rebalance proceed without this unprocessed item. */
  abandon(taken: Taken<unknown>): void
  finish(taken: Taken<unknown>): void
  /** Rewinds to an unprocessed item, so that it is delivered again. */
  giveBack(taken: Taken<unknown>): void
  /** Makes the pending calls of `next`, and a `close` that waits for handlers, check again. */
  wake(): void
  /** Like `wake`, but also rejoins the group if a slow handler has made the consumer leave. */
  onHandlerEnded(): void
  /** With `isPassing`, a handler can get a record while an earlier one of its partition is held. */
  busy(handlers: ActiveHandlers, isPassing: boolean): void
  readonly awaitHandler: OwnCaller['awaitHandler']
  check(sinceMs: number, describe: () => LogFields): void
  /** Yields to the event loop. */
  turn(): Promise<unknown>
  readonly send: SendRecord | undefined
  /** Adds retry topics to the subscription, and makes records carry their raw bytes. */
  addRetryTopics(topics: readonly string[]): void
  /** Applies the policy to undecodable records and rejected logins until the run ends. */
  usePolicy(policy: FailurePolicy): void
  /** Replaces auto-commit with the transactions of this producer. */
  beginTransactions(producer: Producer, onFatal: (error: unknown) => void): RunTransactions
}
