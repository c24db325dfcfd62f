/** Splits a comma-separated list, trims its items and drops the empty ones. */
export function splitList(text = ''): string[] {
  return text.split(',').flatMap((item) => item.trim() || [])
}
