/** Producers in other languages write times and integers with more digits than JavaScript's types have. */
import type { SerdeContext } from './serde.ts'

const losses = {
  timestamp:
    'a timestamp that is finer than a millisecond, which a Date cuts. To keep it, declare the field as a string.',
  integer: 'an integer beyond 2^53, which a number rounds. To keep it, let the producer write it as a string.',
}

/** Warns of the first loss of one kind in one serde. */
export class LostDigitsWarning {
  hasWarned = false
  readonly #loss: string

  constructor(kind: keyof typeof losses) {
    this.#loss = losses[kind]
  }

  report(context: SerdeContext | undefined): void {
    if (this.hasWarned) return
    this.hasWarned = true
    process.emitWarning(`A record of ${context?.topic ?? 'a topic'} has ${this.#loss}`, { code: 'OTTLA_DIGITS_LOST' })
  }
}

/** Returns whether valid JSON has an integer that would be written differently after `JSON.parse`. */
export function hasRoundedInteger(text: string): boolean {
  if (!/[^\d."]\d{16}|^\d{16}/.test(text)) return false
  const withoutStrings = text.replace(/\\./g, '').replace(/"[^"]*"/g, '')
  const integers = withoutStrings.match(/(?<![\d.])\d{16,}(?![\d.eE])/g) ?? []
  return integers.some((digits) => String(Number(digits)) !== digits)
}
