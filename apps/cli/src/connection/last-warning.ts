import type { ClientLogger } from '@ottla/client'

/** A client logger that writes nothing and remembers the cause of the last retry. */
export class LastWarning implements ClientLogger {
  /** The error of the most recent warning that included one. */
  reason: unknown

  error(): void {}
  info(): void {}
  debug(): void {}

  warn({ error }: { readonly error?: unknown }): void {
    this.reason = error ?? this.reason
  }
}
