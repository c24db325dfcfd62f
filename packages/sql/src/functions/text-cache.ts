const MAX_ENTRIES = 32

/**
 * Wraps a function that compiles a pattern or looks up a name, so that it runs once for each string. Failures are
 * remembered too. Each call site has its own cache, and a constant argument costs one comparison for each row.
 */
export function cacheByText<T>(create: (text: string) => T): (text: string) => T {
  type Outcome = { readonly text: string } & ({ readonly value: T } | { readonly error: unknown })
  const outcomes = new Map<string, Outcome>()
  let last: Outcome | undefined

  const attempt = (text: string): Outcome => {
    let outcome: Outcome
    try {
      outcome = { text, value: create(text) }
    } catch (error) {
      outcome = { text, error }
    }
    if (outcomes.size >= MAX_ENTRIES) outcomes.clear()
    outcomes.set(text, outcome)
    return outcome
  }

  return (text) => {
    if (last?.text !== text) last = outcomes.get(text) ?? attempt(text)
    if ('value' in last) return last.value
    throw last.error
  }
}
