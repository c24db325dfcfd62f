/**
 * Tracks the LSN up to which all changes have been written to Kafka. The worker acknowledges each record once, in poll
 * order.
 */
export class SafePosition {
  lsn = 0n
  readonly #marks: { readonly recordCount: number; lsn: bigint }[] = []
  #returnedCount = 0
  #acknowledged = 0

  /**
   * Records that `recordCount` more records were returned to the worker, completing all transactions that committed
   * before `lsn`.
   */
  markReturned(recordCount: number, lsn: bigint): void {
    this.#returnedCount += recordCount
    const last = this.#marks.at(-1)
    if (last?.recordCount !== this.#returnedCount) this.#marks.push({ recordCount: this.#returnedCount, lsn })
    else if (lsn > last.lsn) last.lsn = lsn
    this.#advance()
  }

  acknowledge(): void {
    this.#acknowledged += 1
    this.#advance()
  }

  #advance(): void {
    while (this.#marks.length > 0 && this.#marks[0]!.recordCount <= this.#acknowledged) {
      const { lsn } = this.#marks.shift()!
      if (lsn > this.lsn) this.lsn = lsn
    }
  }
}
