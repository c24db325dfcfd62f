import type { ConnectValue } from '@ottla/connect'
import { getOwn, isPlainObject } from '@ottla/connect/formats'

/** Looks up a struct field or map entry. `a.b` is the field with exactly that name, or else `b` within `a`. */
export function fieldAt(value: ConnectValue, path: string): ConnectValue {
  if (isPlainObject(value) && Object.hasOwn(value, path)) return value[path]
  return path
    .split('.')
    .reduce<ConnectValue>((inner, name) => (isPlainObject(inner) ? getOwn(inner, name) : undefined), value)
}
