/** PostgreSQL's window functions. Each aggregate can also have OVER. */
import { callOf, type Expression, findParts } from '../../syntax/expression.ts'
import type { Call } from '../calls.ts'
import { NULL } from '../flink/casts.ts'
import { literalAt, type Rule, rejectArgument } from './site.ts'
import { bigintOf, FLOAT8, INT4, INT8, type Typed, unify } from './typed.ts'

export function findWindowCalls(node: Expression): Call[] {
  return findParts(node, (part): part is Call => part.kind === 'call' && part.over !== undefined)
}

/** Returns whether the result of a call depends on the order of the rows that tie. */
export function separatesPeers({ name, over }: Call): boolean {
  const { unit, preceding, following } = over!.frame
  if (/RANK|CUME_DIST/.test(name)) return false
  return (
    /ROW_NUMBER|NTILE|LAG|_VALUE|COLLECT/.test(name) ||
    (unit === 'ROWS' && (preceding !== undefined || following !== 'UNBOUNDED'))
  )
}

const ranking = (name: string, type: Typed['type']): Rule => [
  0,
  0,
  (site) => ({ node: site.windowed(callOf(name)), type }),
]

function shifting(sign: 1 | -1): Rule {
  const translate: Rule[2] = (site, given, offset, fallback = { node: NULL, type: { kind: 'unknown' } }) => {
    const [value, otherwise] = unify([given, fallback], site.translation) as [Typed, Typed]
    const count = offset === undefined ? 1 : Number(literalAt(site, 1, 'number'))
    return { node: site.windowed(callOf('LAG', value.node, bigintOf(sign * count), otherwise.node)), type: value.type }
  }
  return [1, 3, translate]
}

function picking(name: string): Rule {
  const translate: Rule[2] = (site, given) => {
    const [{ node, type }] = unify([given], site.translation) as [Typed]
    return { node: site.windowed(callOf(name, node)), type }
  }
  return [1, 1, translate]
}

const tiling: Rule[2] = (site) => {
  const count = Number(literalAt(site, 0, 'number'))
  if (count < 1) throw rejectArgument(site, `${count} tiles`)
  return { node: site.windowed(callOf('NTILE', bigintOf(count))), type: INT4 }
}

export const WINDOW_FUNCTIONS = new Map<string, Rule>(
  Object.entries<Rule>({
    row_number: ranking('ROW_NUMBER', INT8),
    rank: ranking('RANK', INT8),
    dense_rank: ranking('DENSE_RANK', INT8),
    percent_rank: ranking('PERCENT_RANK', FLOAT8),
    cume_dist: ranking('CUME_DIST', FLOAT8),
    ntile: [1, 1, tiling],
    lag: shifting(1),
    lead: shifting(-1),
    first_value: picking('FIRST_VALUE'),
    last_value: picking('LAST_VALUE'),
  }),
)
