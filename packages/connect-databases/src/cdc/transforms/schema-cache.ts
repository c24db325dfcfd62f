import type { ConnectSchema } from '@ottla/connect'

const VARIANTS_MAX = 1000

/**
 * Remembers the schemas that a transform derives from other schemas. Converters compile and register a schema once for
 * each object, so equal schemas have to be the same object.
 */
export class SchemaCache {
  readonly #derived = new WeakMap<ConnectSchema, Map<string, ConnectSchema>>()

  /** `variant` names everything apart from `original` on which the result of `derive` depends. */
  get(original: ConnectSchema, variant: string, derive: () => ConnectSchema): ConnectSchema {
    const variants = this.#derived.get(original) ?? new Map<string, ConnectSchema>()
    let schema = variants.get(variant)
    if (schema === undefined) {
      schema = derive()
      if (variants.size >= VARIANTS_MAX) variants.delete(variants.keys().next().value!)
      this.#derived.set(original, variants.set(variant, schema))
    }
    return schema
  }
}
