/** Names that a request has more than once. The controller refuses to change such topics, whatever rights the caller has. */
export function duplicateNames(names: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>()
  return new Set(names.filter((name) => seen.has(name) || !seen.add(name)))
}
