import type { ClientLogger } from '@ottla/client'

/** A logger for the client that writes nothing and remembers why something was tried again. */
export class LastWarning implements ClientLogger {
  /** Of the last warning that had one. */
  reason: unknown

  error(): void {}
  info(): void {}
  debug(): void {}

  warn({ error }: { readonly error?: unknown }): void {
    this.reason = error ?? this.reason
  }
}
