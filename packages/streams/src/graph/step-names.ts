import { checkName } from '../topology/names.ts'

/**
 * Generates node and store names from one counter, as Kafka Streams does. An explicit name advances the counter too, so
 * that naming one node does not rename the others.
 */
export class StepNames {
  #count = 0

  /** Returns the explicit name, or generates one with the prefix. */
  nameStep(prefix: string, given?: string): string {
    const generated = prefix + this.#number()
    return given === undefined ? generated : checkName(given)
  }

  /** Like `nameStep`, for one of several nodes that a DSL call creates. An explicit name gets `suffix` appended. */
  namePart(prefix: string, given: string | undefined, suffix: string): string {
    return this.nameStep(prefix, given === undefined ? undefined : given + suffix)
  }

  nameStore(prefix: string): string {
    return `${prefix}STATE-STORE-${this.#number()}`
  }

  #number(): string {
    return String(this.#count++).padStart(10, '0')
  }
}
