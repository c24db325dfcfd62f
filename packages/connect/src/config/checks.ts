/** Validators that many settings share. */

export function atLeast(minimum: number): (value: number | null) => string | undefined {
  return (value) => (value !== null && value < minimum ? `it has to be ${minimum} or more` : undefined)
}

/** Accepts one of the given choices, ignoring case. */
export function oneOf(...choices: readonly string[]) {
  const isChoice = (value: string) => choices.some((choice) => choice.toLowerCase() === value.toLowerCase())
  return {
    recommended: choices,
    check: (value: string | null) =>
      value === null || isChoice(value) ? undefined : `it has to be one of ${choices.join(', ')}`,
  }
}

export function notEmpty(value: string | null): string | undefined {
  return value === '' ? 'it must not be empty' : undefined
}

/** Validates a partition count or a replication factor. */
export function positiveOrDefault(value: number): string | undefined {
  return value > 0 || value === -1 ? undefined : "it has to be positive, or -1 for the broker's default"
}
