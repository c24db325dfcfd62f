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

/** Returns an argument that must be a literal. pg_dump writes `'day'::text` and `'-1'::integer`. */
export function literalAt(site: Site, index: number, kind: 'string' | 'number'): string {
  const given = site.call.arguments[index]!
  const node = given.kind === 'call' && given.name === '::' ? given.arguments[0]! : given
  if (node.kind === 'string' && kind === 'string') return node.value
  const text = node.kind === 'number' ? node.text : node.kind === 'string' ? node.value : ''
  if (kind === 'number' && /^-?\d{1,4}$/.test(text)) return text
  throw rejectArgument(site, `an argument ${index + 1} that is not a literal`)
}
