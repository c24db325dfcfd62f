/**
 * Returns the names that occur more than once. The controller rejects such topics regardless of the caller's
 * permissions.
 */
export function duplicateNames(names: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>()
  return new Set(names.filter((name) => seen.has(name) || !seen.add(name)))
}
