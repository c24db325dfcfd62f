/**
 * Makes `instanceof` work across copies of this package. A plug-in from npm brings its own copy, and the worker must
 * recognise its errors and values. Subclasses that are not shared keep the usual check.
 */
export function shareClass(type: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`@ottla/connect/${name}`)
  Object.defineProperty(type.prototype, brand, { value: true })
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (typeof value !== 'object' || value === null) return false
      return this === type ? brand in value : Function.prototype[Symbol.hasInstance].call(this, value)
    },
  })
}
