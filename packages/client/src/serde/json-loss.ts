type Listener = (problem: string) => void

/** While a test has a listener here, `json()` reports to it what `strict` would reject. */
export const jsonLossListeners = new Set<Listener>()

/** Like `JSON.stringify`, but reports each part of the value that would be lost or become null. */
export function stringifyChecked(value: unknown, report: Listener): string | undefined {
  return JSON.stringify(value, function (this: Record<string, unknown>, key, part: unknown) {
    const lost = describeLost(part, this[key], Array.isArray(this))
    if (lost !== undefined) report(`JSON cannot hold ${lost}${key === '' ? '' : ` (at ${JSON.stringify(key)})`}`)
    return part
  })
}

/** `part` is the result of the `toJSON` of `original`, if it has one. */
function describeLost(part: unknown, original: unknown, isElement: boolean): string | undefined {
  if (typeof part === 'number') return Number.isFinite(part) ? undefined : String(part)
  if (typeof part === 'function' || typeof part === 'symbol') return `a ${typeof part}`
  if (part === undefined) return isElement ? 'undefined in an array' : undefined
  if (part === null) return original instanceof Date ? 'an invalid Date' : undefined
  if (typeof part !== 'object') return undefined
  const tag = Object.prototype.toString.call(part).slice(8, -1)
  return tag === 'Object' || tag === 'Array' ? undefined : `an instance of ${tag}`
}
