/**
 * Returns a function that creates each key's value on first use and caches it forever. The caller must keep the number
 * of keys small.
 */
export function lazyMap<Key, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const values = new Map<Key, Value>()
  return (key) => {
    let value = values.get(key)
    if (value === undefined) {
      value = make(key)
      values.set(key, value)
    }
    return value
  }
}
