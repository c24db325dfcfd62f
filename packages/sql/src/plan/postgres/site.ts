/** What the translation of one call has to work with. */
import type { SqlError } from '../../errors.ts'
import type { Expression } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import type { Call } from '../calls.ts'
import type { FromScope } from './scope.ts'
import type { Translation, Typed } from './typed.ts'

export interface CallContext {
  readonly scope: FromScope
  readonly translation: Translation
  translate(node: Expression): Typed
}

export interface Site extends CallContext {
  readonly call: Call
  /** The condition of the call's FILTER. */
  readonly filter: Expression | undefined
  /** Calls one of the engine's aggregates or window functions with the OVER of this call. */
  windowed(call: Call): Call
}

/** The range of a function's number of arguments, and its translation. With `readsArguments`, that reads the arguments itself. */
export type Rule = readonly [
  min: number,
  max: number,
  translate: (site: Site, ...values: Typed[]) => Typed,
  readsArguments?: true,
]

export const ARGUMENTS_MAX = 100

export function rejectArgument({ call }: Site, what: string): SqlError {
  return rejectDifference('other', call.position, `${call.name} with ${what}`)
}

/** Returns an argument that must be a literal. pg_dump casts each string to text. */
export function literalAt(site: Site, index: number, kind: 'string' | 'number'): string {
  const given = site.call.arguments[index]!
  const node = given.kind === 'call' && given.name === '::' && kind === 'string' ? given.arguments[0]! : given
  if (node.kind === 'string' && kind === 'string') return node.value
  if (node.kind === 'number' && kind === 'number' && /^-?\d{1,4}$/.test(node.text)) return node.text
  throw rejectArgument(site, `an argument ${index + 1} that is not a literal`)
}
