/** What a serde does when it writes a value with a property that its schema lacks. */
export type UnknownProperties = 'warn' | 'reject' | 'ignore'

/** Applies a serde's `unknownProperties`. */
export class PropertyWatch {
  /** False if writers need not look for unknown properties, as after the only warning. */
  isActive: boolean
  #rejects: boolean
  #hasWarned = false
  /** True if the serde's options leave the choice to the application. */
  readonly #inherits: boolean

  constructor(options: { readonly unknownProperties?: UnknownProperties; readonly defaults?: string | undefined }) {
    const { unknownProperties: policy = 'warn' } = options
    this.#inherits = options.unknownProperties === undefined && options.defaults === undefined
    if (!['warn', 'reject', 'ignore'].includes(policy))
      throw new TypeError(`unknownProperties is ${policy}; use 'warn', 'reject' or 'ignore'`)
    this.isActive = policy !== 'ignore'
    this.#rejects = policy === 'reject'
  }

  /** Applies an application's `strictSchemas`. Applications can share a serde, so call it right before each encoding. */
  follow(isStrict: boolean): void {
    if (!this.#inherits) return
    this.#rejects = isStrict
    this.isActive = isStrict || !this.#hasWarned
  }

  /** Runs an encoding whose result may be discarded, so it must not use up the warning. It is still rejected. */
  withoutWarning<T>(encode: () => T): T {
    const { isActive } = this
    this.isActive = this.#rejects
    try {
      return encode()
    } finally {
      this.isActive = isActive
    }
  }

  /** Reports a property that the type has no field for. */
  report(typeName: string, name: string, value: unknown): void {
    if (!this.isActive || value === undefined || typeof value === 'function') return
    if (this.#rejects) throw new TypeError(`${typeName} has no field ${name}`)
    this.isActive = false
    this.#hasWarned = true
    process.emitWarning(
      `${typeName} has no field ${name}, so that property is not written. Add the field to the schema, or set the ` +
        "serde's unknownProperties to 'reject' or 'ignore'.",
      { code: 'OTTLA_PROPERTY_DROPPED' },
    )
  }
}
