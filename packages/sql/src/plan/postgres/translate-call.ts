import { SqlError } from '../../errors.ts'
import type { Over } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import type { Call } from '../calls.ts'
import { AGGREGATES } from './aggregates.ts'
import { FUNCTIONS } from './calls.ts'
import { type CallContext, rejectArgument, type Site } from './site.ts'
import { BOOL, coerce, requireEquality, type Typed, toSortKey, unify } from './typed.ts'
import { WINDOW_FUNCTIONS } from './windows.ts'

const VOLATILE = /^(now|random|gen_random_uuid|uuid_generate_v\d|(clock|statement|transaction)_timestamp)$/
const SESSION = /^(current_setting|auth\.\w+)$/

export function translateCall(call: Call, context: CallContext): Typed {
  const { name, position, arguments: operands } = call
  const { translate, translation } = context
  const rule = FUNCTIONS.get(name) ?? AGGREGATES.get(name) ?? WINDOW_FUNCTIONS.get(name)
  if (rule === undefined) {
    const isVolatile = VOLATILE.test(name)
    // An argument such as now() is the cause that the user has to hear of.
    if (!isVolatile) for (const operand of operands) if (operand.kind === 'call') translate(operand)
    throw rejectDifference(
      isVolatile ? 'volatile' : SESSION.test(name) ? 'session' : 'unknownFunction',
      position,
      `The function ${name}`,
    )
  }
  if (!AGGREGATES.has(name) && (call.isDistinct || call.filter || call.orderBy?.length))
    throw new SqlError(
      'invalid-aggregate',
      `DISTINCT, ORDER BY and FILTER apply only to aggregates, and ${name} is not one.`,
    )
  if (call.over ? FUNCTIONS.has(name) || call.isDistinct : WINDOW_FUNCTIONS.has(name))
    throw new SqlError('invalid-aggregate', `This call of ${name} ${call.over ? 'cannot have' : 'needs'} OVER.`)
  const over = call.over && translateOver(call.over, context)
  const site: Site = {
    ...context,
    call,
    filter: call.filter && coerce(translate(call.filter), BOOL, translation).node,
    windowed: (inner) => ({ ...inner, position, ...(over && { over }) }),
  }
  const [min, max, translateRule, readsArguments] = rule
  if (operands.length < min || operands.length > max) throw rejectArgument(site, `${operands.length} arguments`)
  return translateRule(site, ...(readsArguments ? [] : operands.map(translate)))
}

function translateOver({ partitionBy, orderBy, frame }: Over, { translate, translation }: CallContext): Over {
  return {
    partitionBy: partitionBy.map((node) => requireEquality(unify([translate(node)], translation)[0]!)),
    orderBy: orderBy.map((one) => ({ ...one, ...toSortKey(translate(one.expression), translation) })),
    frame,
  }
}
