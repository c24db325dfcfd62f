/** An option with one value for both keys and values, or a separate value for each. */
export type PerPart<T> =
  | T
  | {
      /** The choice for keys. */
      readonly key?: T
      /** The choice for values. */
      readonly value?: T
    }

export function choiceFor<T extends string>(choice: PerPart<T> | undefined, part: 'key' | 'value'): T | undefined {
  return typeof choice === 'object' ? choice[part] : choice
}
