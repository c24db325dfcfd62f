/** The settings of the transaction coordinator. */
export interface TransactionConfig {
  /** The highest transaction timeout (`transaction.max.timeout.ms`). */
  readonly timeoutMaxMs: number
  /** How long an unused transactional id is kept (`transactional.id.expiration.ms`). */
  readonly idExpirationMs: number
  /** How often timed-out transactions are aborted (`transaction.abort.timed.out.transaction.cleanup.interval.ms`). */
  readonly abortIntervalMs: number
  /** How often expired transactional ids are removed (`transaction.remove.expired.transaction.cleanup.interval.ms`). */
  readonly expiryIntervalMs: number
  /** The finalized level of `transaction.version`. */
  readonly transactionVersion: number
}
