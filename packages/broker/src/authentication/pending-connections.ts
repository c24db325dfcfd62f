import type { AuthenticatingConnection } from '../server/authenticator.ts'

/**
 * Unauthenticated connections get only a small share of the request memory, so that they cannot stall authenticated
 * clients.
 */
const MEMORY_SHARE = 1 / 16
const HELD_BYTES_MAX = 8 * 1024 * 1024

/**
 * Tracks the unauthenticated connections of one listener: their count per address, and the request memory that they
 * hold.
 */
export class PendingConnections {
  readonly #countByHost = new Map<string, number>()
  /**
   * The request memory that each connection holds, in bytes. The connection that has held memory the longest comes
   * first.
   */
  readonly #heldBytes = new Map<AuthenticatingConnection, number>()
  readonly #members = new Set<AuthenticatingConnection>()
  readonly #heldBytesMax: number
  #totalBytes = 0

  constructor(requestMemoryBytes: number) {
    this.#heldBytesMax = Math.min(HELD_BYTES_MAX, Math.ceil(requestMemoryBytes * MEMORY_SHARE))
  }

  countOf(host: string): number {
    return this.#countByHost.get(host) ?? 0
  }

  add(connection: AuthenticatingConnection): void {
    const { host } = connection.remote
    this.#members.add(connection)
    this.#countByHost.set(host, this.countOf(host) + 1)
  }

  /** Stops tracking a connection. Idempotent. */
  remove(connection: AuthenticatingConnection): void {
    if (!this.#members.delete(connection)) return
    const { host } = connection.remote
    const count = this.countOf(host) - 1
    if (count === 0) this.#countByHost.delete(host)
    else this.#countByHost.set(host, count)
    this.#record(connection, 0)
  }

  /**
   * Records the request memory that a connection holds. While the total is above the limit, the connections that have
   * held memory the longest are closed, since a real login holds memory only briefly.
   */
  setHeldBytes(connection: AuthenticatingConnection, heldBytes: number): void {
    if (!this.#members.has(connection)) return
    this.#record(connection, heldBytes)
    for (const oldest of this.#heldBytes.keys()) {
      // The last remaining connection is not closed, because the maximum message size already limits its memory.
      if (this.#totalBytes <= this.#heldBytesMax || this.#heldBytes.size === 1) return
      this.#record(oldest, 0)
      oldest.close(`unauthenticated connections hold more than ${this.#heldBytesMax} bytes`)
    }
  }

  #record(connection: AuthenticatingConnection, heldBytes: number): void {
    this.#totalBytes += heldBytes - (this.#heldBytes.get(connection) ?? 0)
    if (heldBytes === 0) this.#heldBytes.delete(connection)
    else this.#heldBytes.set(connection, heldBytes)
  }
}
